import { Code } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { QuorumService, type Quorum } from '@milena/proto/admin/quorum';
import type { ReactNode } from 'react';
import { isGatewayUnreachable } from '../../api/describe-error';
import { useNodeLabels } from '../../cluster/node-names';
import { useRespondingControllers } from '../../cluster/use-responding-controllers';
import { UNKNOWN } from '../../format/numbers';
import { Stats } from '../../ui/facts';
import { Notice } from '../../ui/notices';
import { QueryView, useLastError } from '../../ui/query-view';
import { useHasLasted } from '../../ui/use-has-lasted';
import { Observers, VoterRing } from './quorum-diagram';
import { quorumMargin, replicaStatus, type ReplicaStatus } from './replica-status';

const REFRESH_MS = 1_000;
/** How long the page expects an election to end, before it reports that the quorum has no majority. */
const ELECTION_MS = 6_000;

/** The key figures and the diagram of the controller quorum. */
export function QuorumState(): ReactNode {
  const query = useQuery(QuorumService.method.getQuorum, {}, { refetchInterval: REFRESH_MS });
  const error = useLastError(query);
  // Only the gateway can report that no leader responds. A call that is slow or lost says nothing about the quorum.
  const isLeaderless =
    (error?.code === Code.Unavailable || error?.code === Code.DeadlineExceeded) && !isGatewayUnreachable(error);
  if (isLeaderless) return <WithoutLeader last={query.data?.quorum} />;
  return <QueryView query={query}>{({ quorum }) => quorum && <WithLeader quorum={quorum} />}</QueryView>;
}

function WithLeader({ quorum }: { readonly quorum: Quorum }): ReactNode {
  const voters = quorum.voters.map((replica) => replicaStatus(replica, quorum));
  const { healthy, spare } = quorumMargin(voters);
  const nameOf = useNodeLabels();
  return (
    <>
      <Stats
        items={{
          'Active controller': quorum.leaderId,
          Epoch: quorum.leaderEpoch,
          'High watermark': `${quorum.highWatermark ?? UNKNOWN}`,
          'Healthy voters': (
            <>
              {healthy} of {voters.length}{' '}
              {spare >= 0 && <span className="quorum-margin muted">can lose {spare || 'none'}</span>}
            </>
          ),
        }}
      />
      <section className="card quorum-diagram" aria-label="Diagram">
        {spare < 0 && (
          <Notice tone="danger" title="The leader has lost its majority">
            Metadata changes cannot be committed until a majority of the voters fetches the log again.
          </Notice>
        )}
        <VoterRing voters={voters} />
        <Observers observers={quorum.observers.map((replica) => replicaStatus(replica, quorum))} nameOf={nameOf} />
      </section>
    </>
  );
}

/** `last` is the last description of the quorum since the page was opened. */
function WithoutLeader({ last }: { readonly last: Quorum | undefined }): ReactNode {
  const responding = useRespondingControllers(true);
  const hasFailed = useHasLasted(true, ELECTION_MS) && responding !== undefined;
  const isCutOff = responding?.length === 0;
  const ids = last?.voters.map(({ nodeId = 0 }) => nodeId) ?? responding ?? [];
  const voters = ids.map((nodeId): ReplicaStatus => {
    if (!hasFailed || isCutOff)
      return { nodeId, state: 'Unknown', detail: nodeId === last?.leaderId ? 'last leader' : 'voter' };
    return responding.includes(nodeId)
      ? { nodeId, state: 'Running', detail: 'without a leader' }
      : { nodeId, state: 'Down', detail: 'does not respond' };
  });
  return (
    <>
      <Stats
        items={{
          'Active controller': hasFailed && !isCutOff ? 'None' : 'Unknown',
          'Last epoch': last?.leaderEpoch ?? UNKNOWN,
          'Last high watermark': `${last?.highWatermark ?? UNKNOWN}`,
        }}
      />
      <section className="card quorum-diagram" aria-label="Diagram">
        {!hasFailed && (
          <Notice tone="warning" title="Waiting for an active controller">
            No leader responds. The controllers may be holding an election.
          </Notice>
        )}
        {hasFailed && isCutOff && (
          <Notice tone="warning" title="The gateway reaches no controller">
            Either all controllers are down, or the gateway is cut off from them. To find out, run{' '}
            <code>milena quorum describe --bootstrap-controller HOST:PORT</code> on another host.
          </Notice>
        )}
        {hasFailed && !isCutOff && (
          <Notice tone="danger" title="No active controller">
            An election needs a majority of the voters. Start the controllers that are down, or repair the network
            between them and to the gateway.{' '}
            {last === undefined && 'The diagram shows only the controllers that respond.'}
          </Notice>
        )}
        {voters.length > 0 && <VoterRing voters={voters} />}
      </section>
    </>
  );
}
