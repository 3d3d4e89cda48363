import { printObject, printRows, type Column } from '@milena/cli-runtime';
import type { ReplicaState } from '@milena/controller-client';
import { endpointText } from '@milena/model';
import { withQuorum, type QuorumOptions } from './quorum-client';

/** Options of `quorum describe`. Without `status` or `replication`, both are printed. */
export type DescribeOptions = QuorumOptions & {
  /** Print only the leader, epoch, high watermark, voters and observers. */
  readonly status?: true;
  /** Print only the replication progress of each replica. */
  readonly replication?: true;
};

interface ReplicaRow {
  readonly role: 'leader' | 'voter' | 'observer';
  readonly id: number;
  readonly directoryId: string | undefined;
  readonly endpoint?: string;
  readonly logEndOffset: number;
  readonly lag: number;
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
  readonly softwareVersion: string | undefined;
}

const COLUMNS: readonly Column<ReplicaRow>[] = [
  { heading: 'NODE', cell: ({ id }) => id },
  { heading: 'ROLE', cell: ({ role }) => role },
  { heading: 'VERSION', cell: ({ softwareVersion }) => softwareVersion ?? '-' },
  { heading: 'LOG END', cell: ({ logEndOffset }) => (logEndOffset < 0 ? '-' : logEndOffset) },
  { heading: 'LAG', cell: ({ lag }) => (lag < 0 ? '-' : lag) },
  { heading: 'LAST FETCH', cell: ({ lastFetchTimestamp }) => timeText(lastFetchTimestamp) },
  { heading: 'LAST CAUGHT UP', cell: ({ lastCaughtUpTimestamp }) => timeText(lastCaughtUpTimestamp) },
  { heading: 'ENDPOINT', cell: ({ endpoint }) => endpoint ?? '-' },
  { heading: 'DIRECTORY', cell: ({ directoryId }) => directoryId ?? '-' },
];

/** `milena quorum describe`: prints the state of the metadata quorum as reported by its leader. */
export async function describeQuorum(options: DescribeOptions): Promise<void> {
  const response = await withQuorum(options, (admin) => admin.describe());
  const { leaderId, epoch: leaderEpoch, highWatermark = -1, clusterId } = response;
  const end = response.voters.find(({ replica }) => replica.id === leaderId)?.logEndOffset ?? -1;
  const voters = response.voters.map((voter) => row(voter, voter.replica.id === leaderId ? 'leader' : 'voter', end));
  const observers = response.observers.map((observer) => row(observer, 'observer', end));
  const followers = voters.filter(({ role }) => role === 'voter');
  const maxFollowerLag = Math.max(0, ...followers.map(({ lag }) => lag));
  const summary = { clusterId, leaderId, leaderEpoch, highWatermark, maxFollowerLag };
  const isStatus = options.status === true || options.replication !== true;
  const isReplication = options.replication === true || options.status !== true;
  if (options.output !== 'table') {
    return printObject(options.output, { ...(isStatus ? summary : {}), voters, observers });
  }
  if (isStatus) {
    const ids = (rows: readonly ReplicaRow[]) => rows.map(({ id }) => id).join(', ');
    await printObject('table', { ...summary, voters: ids(voters), observers: ids(observers) });
  }
  if (isStatus && isReplication) process.stdout.write('\n');
  if (isReplication) await printRows('table', [...voters, ...observers], COLUMNS);
}

function row(progress: ReplicaState, role: ReplicaRow['role'], end: number): ReplicaRow {
  const { replica, endpoint, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp } = progress;
  const lag = logEndOffset < 0 || end < 0 ? -1 : Math.max(0, end - logEndOffset);
  return {
    role,
    id: replica.id,
    directoryId: replica.directoryId,
    ...(endpoint === undefined ? {} : { endpoint: endpointText(endpoint) }),
    logEndOffset,
    lag,
    lastFetchTimestamp,
    lastCaughtUpTimestamp,
    softwareVersion: progress.softwareVersion,
  };
}

function timeText(timestamp: number): string {
  return timestamp < 0 ? '-' : new Date(timestamp).toISOString();
}
