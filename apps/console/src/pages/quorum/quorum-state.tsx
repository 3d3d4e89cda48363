import { Code } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { NodeService, type Node } from '@milena/proto/admin/node';
import { QuorumService, type Quorum } from '@milena/proto/admin/quorum';
import { useEffect, useState, type ReactNode } from 'react';
import { UNKNOWN } from '../../format/numbers';
import { Stats } from '../../ui/facts';
import { ErrorNotice, Loading, Notice } from '../../ui/notices';
import { useLastError } from '../../ui/query-view';
import { Observers, VoterRing } from './quorum-diagram';
import { quorumMargin, replicaStatus, type ReplicaStatus } from './replica-status';

const REFRESH_MS = 1_000;
/** A call that takes this long is waiting for a leader that hangs. */
const SLOW_CALL_MS = 2_000;
/** How long the page expects an election to end, before it reports that the quorum has no majority. */
const ELECTION_MS = 6_000;
const ROLE_NAMES = Object.entries({
  broker: 'Broker',
  controller: 'Controller',
  gateway: 'Gateway',
  zookeeper: 'Shim',
});

/** The key figures and the diagram of the controller quorum. */
export function QuorumState(): ReactNode {
  const query = useQuery(QuorumService.method.getQuorum, {}, { refetchInterval: REFRESH_MS });
  // ListNodes needs no quorum.
  const nodes = useQuery(NodeService.method.listNodes, { pageSize: 1_000 }).data?.nodes;
  const error = useLastError(query);
  const isLeaderless = useHasLasted(query.isFetching, SLOW_CALL_MS) || error !== null;
  const hasFailed = useHasLasted(isLeaderless, ELECTION_MS);
  const quorum = query.data?.quorum;
  if (error !== null && error.code !== Code.Unavailable && error.code !== Code.DeadlineExceeded)
    return <ErrorNotice error={error} />;
  if (isLeaderless) return <WithoutLeader last={quorum} nodes={nodes} hasFailed={hasFailed} />;
  return quorum === undefined ? <Loading /> : <WithLeader quorum={quorum} nodes={nodes ?? []} />;
}

function WithLeader({ quorum, nodes }: { readonly quorum: Quorum; readonly nodes: readonly Node[] }): ReactNode {
  const voters = quorum.voters.map((replica) => replicaStatus(replica, quorum));
  const { healthy, spare } = quorumMargin(voters);
  const nameOf = (id: number): string => {
    const roles = nodes.find(({ nodeId }) => nodeId === id)?.roles;
    return `${ROLE_NAMES.find(([role]) => roles?.includes(role))?.[1] ?? 'Node'} ${id}`;
  };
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

interface WithoutLeaderProps {
  /** The last description of the quorum since the page was opened. */
  readonly last: Quorum | undefined;
  readonly nodes: readonly Node[] | undefined;
  readonly hasFailed: boolean;
}

function WithoutLeader({ last, nodes, hasFailed }: WithoutLeaderProps): ReactNode {
  const known = last?.voters ?? nodes?.filter(({ roles }) => roles.includes('controller')) ?? [];
  const voters = known.map(({ nodeId = 0 }): ReplicaStatus => {
    // The list of nodes is refreshed too rarely to describe an election that has just begun.
    if (!hasFailed || nodes === undefined)
      return { nodeId, state: 'Unknown', detail: nodeId === last?.leaderId ? 'last leader' : 'voter' };
    return nodes.some((node) => node.nodeId === nodeId)
      ? { nodeId, state: 'Running', detail: 'without a leader' }
      : { nodeId, state: 'Down', detail: 'does not respond' };
  });
  return (
    <>
      <Stats
        items={{
          'Active controller': 'None',
          'Last epoch': last?.leaderEpoch ?? UNKNOWN,
          'Last high watermark': `${last?.highWatermark ?? UNKNOWN}`,
        }}
      />
      <section className="card quorum-diagram" aria-label="Diagram">
        {hasFailed ? (
          <Notice tone="danger" title="No active controller">
            An election needs a majority of the voters. Start the controllers that are down, or repair the network
            between them. {last === undefined && 'The diagram shows only the controllers that respond.'}
          </Notice>
        ) : (
          <Notice tone="warning" title="Waiting for an active controller">
            No leader responds. The controllers may be holding an election.
          </Notice>
        )}
        {voters.length > 0 && <VoterRing voters={voters} />}
      </section>
    </>
  );
}

/** Whether a condition has held without a break for `durationMs`. */
function useHasLasted(condition: boolean, durationMs: number): boolean {
  const [hasLasted, setLasted] = useState(false);
  useEffect(() => {
    if (!condition) return undefined;
    const timer = setTimeout(() => setLasted(true), durationMs);
    return () => {
      clearTimeout(timer);
      setLasted(false);
    };
  }, [condition, durationMs]);
  return condition && hasLasted;
}
