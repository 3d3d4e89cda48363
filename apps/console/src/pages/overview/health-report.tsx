import { ClusterHealth_Status as Status, type ClusterHealth, type HealthFinding } from '@milena/proto/admin/cluster';
import type { ReactNode } from 'react';
import { ResourceLink } from '../../cluster/links';
import { HelpLink } from '../../help/help-link';
import { helpForFinding } from '../../help/manual-pages';
import { Prose } from '../../ui/prose';
import { DiscardCorruptButton } from './discard-corrupt';

const RESOURCES_SHOWN_MAX = 12;
const CHECK_ICON = 'm7 12.5 3.5 3.5L17 9';
const ALERT_ICON = 'M12 7v6m0 4v.1';

const SUMMARIES = {
  [Status.UNSPECIFIED]: {
    tone: 'neutral',
    title: 'The health of the cluster is unknown',
    text: 'The console has no current information. The cluster may be serving its clients as usual.',
  },
  [Status.HEALTHY]: {
    tone: 'success',
    title: 'The cluster is healthy',
    text: 'Every broker is active, every partition has a leader, and all replicas are in sync.',
  },
  [Status.DEGRADED]: {
    tone: 'warning',
    title: 'The cluster is degraded',
    text: 'Every partition has a leader, but the cluster needs attention.',
  },
  [Status.UNAVAILABLE]: {
    tone: 'danger',
    title: 'The cluster is unavailable',
    text: 'Some or all requests of clients fail. The most severe problem is first.',
  },
};

/** The status of the cluster, and for each problem what is wrong and what to do. */
export function HealthReport({ health: { status, findings } }: { readonly health: ClusterHealth }): ReactNode {
  const { tone, title, text } = SUMMARIES[status];
  const causedBy = (code: string) => findings.filter(({ cause }) => cause === code);
  return (
    <section className="card overview-health" aria-label="Health">
      <div className="overview-status" role="status">
        <svg className={`tone-${tone}`} viewBox="0 0 24 24" aria-hidden>
          <path d={status === Status.HEALTHY ? CHECK_ICON : ALERT_ICON} />
        </svg>
        <div>
          <h2>{title}</h2>
          <p className="muted">{text}</p>
        </div>
      </div>
      {findings.length > 0 && (
        <ul>
          {causedBy('').map((finding, index) => (
            <Finding key={index} finding={finding} consequences={causedBy(finding.code)} />
          ))}
        </ul>
      )}
    </section>
  );
}

function Finding({
  finding: { code, severity, problem, action, resources },
  consequences,
}: {
  readonly finding: HealthFinding;
  readonly consequences: readonly HealthFinding[];
}): ReactNode {
  return (
    <li className={`overview-${SUMMARIES[severity].tone}`}>
      <p className="overview-problem">
        <Prose text={problem} />
      </p>
      <p className="muted">
        <Prose text={action} /> <HelpLink page={helpForFinding(code)} label="Read more" />
      </p>
      {resources.length > 0 && (
        <p className="row">
          {resources.slice(0, RESOURCES_SHOWN_MAX).map((name) => (
            <ResourceLink key={name} name={name} />
          ))}
          {resources.length > RESOURCES_SHOWN_MAX && <span className="muted">and more</span>}
        </p>
      )}
      {code === 'REPLICA_UNREPAIRABLE' && <DiscardCorruptButton partitions={resources} />}
      {consequences.length > 0 && (
        <div className="overview-consequences">
          <p className="muted">As a result:</p>
          <ul>
            {consequences.map((finding, index) => (
              <Finding key={index} finding={finding} consequences={[]} />
            ))}
          </ul>
        </div>
      )}
    </li>
  );
}
