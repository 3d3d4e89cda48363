import type { ReactNode } from 'react';
import { useOutage } from '../api/use-outage';
import { Age } from '../ui/age';
import { Notice } from '../ui/notices';

/** Warns while the gateway or the active controller is unreachable. The page below it loses its status colours. */
export function OutageBanner(): ReactNode {
  const outage = useOutage();
  if (outage === undefined) return null;
  const since = outage.sinceMs !== undefined && <Age timeMs={outage.sinceMs} />;
  return outage.unreachable === 'gateway' ? (
    <div className="outage-banner stale">
      <Notice tone="warning" title="Gateway unreachable">
        The admin gateway last responded at {since}. The state of the cluster is unknown. Reconnecting…
      </Notice>
    </div>
  ) : (
    <div className="outage-banner unconfirmed">
      <Notice tone="warning" title="Active controller unreachable">
        Either the controllers have no quorum, or the gateway is cut off from them. The pages show the gateway’s last
        metadata{since && <>, from {since}</>}, and cannot change it.
      </Notice>
    </div>
  );
}
