import { useQuery } from '@connectrpc/connect-query';
import { ClusterService } from '@milena/proto/admin/cluster';
import type { PartitionsAtRisk, RestartCheck as Check } from '@milena/proto/admin/restart_check';
import type { ReactNode } from 'react';
import { ResourceLink } from '../../cluster/links';
import { NodeNames } from '../../cluster/node-names';
import { formatCount } from '../../format/numbers';
import { Facts } from '../../ui/facts';
import { Grpcurl } from '../../ui/grpcurl';
import { Empty, Notice } from '../../ui/notices';
import { QueryView, useIsStale } from '../../ui/query-view';
import type { BrokerSelection } from './broker-selection';

const PARTITIONS_SHOWN_MAX = 10;
const method = ClusterService.method.getRestartCheck;

/** Whether a broker or a machine may stop without taking partitions offline or below `min.insync.replicas`. */
export function RestartCheck({ selection }: { readonly selection: BrokerSelection }): ReactNode {
  // An old verdict could be wrong by now, so it is neither cached nor shown once it is stale.
  const query = useQuery(method, selection.checkRequest, { gcTime: 0 });
  const isStale = useIsStale(query);
  return (
    <>
      <QueryView query={query}>
        {({ restartCheck }) =>
          isStale ? (
            <Empty>It is unknown whether {selection.phrase} may stop now.</Empty>
          ) : (
            restartCheck && (
              <>
                <Verdict title={selection.title} check={restartCheck} />
                {restartCheck.nodeIds.length > 1 && (
                  <p className="muted">
                    The check assumes that these nodes stop together:{' '}
                    <NodeNames names={restartCheck.nodeIds.map((id) => `nodes/${id}`)} />.
                  </p>
                )}
              </>
            )
          )
        }
      </QueryView>
      <Grpcurl method={method} request={() => selection.checkRequest} />
    </>
  );
}

function Verdict({ title, check }: { readonly title: string; readonly check: Check }): ReactNode {
  const { safe, reasons, warnings } = check;
  if (safe && warnings.length === 0) {
    return (
      <Notice tone="success" title={`${title} may stop now`}>
        Every partition keeps a leader and enough in-sync replicas.
      </Notice>
    );
  }
  const verdict = safe ? 'may stop now, but any stop causes an outage' : 'must not stop now';
  return (
    <>
      <Notice tone={safe ? 'warning' : 'danger'} title={`${title} ${verdict}`}>
        {[...reasons, ...warnings].map((sentence) => (
          <p key={sentence}>{sentence}</p>
        ))}
      </Notice>
      <Facts
        items={{
          'Would be offline': partitionLinks(check.offline),
          'Would be under min ISR': partitionLinks(check.underMinIsr),
          'No replica to spare': partitionLinks(check.neverSafe),
        }}
      />
    </>
  );
}

function partitionLinks(atRisk: PartitionsAtRisk | undefined): ReactNode {
  if (atRisk === undefined || atRisk.partitionCount === 0) return undefined;
  const shown = atRisk.partitions.slice(0, PARTITIONS_SHOWN_MAX);
  return (
    <div className="row brokers-partitions">
      {shown.map(({ partition }) => (
        <ResourceLink key={partition} name={partition} />
      ))}
      {atRisk.partitionCount > shown.length && (
        <span className="muted">and {formatCount(atRisk.partitionCount - shown.length)} more</span>
      )}
    </div>
  );
}
