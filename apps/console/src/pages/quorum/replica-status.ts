import { timestampMs, type Timestamp } from '@bufbuild/protobuf/wkt';
import type { Quorum, QuorumReplica } from '@milena/proto/admin/quorum';
import { formatCount } from '../../format/numbers';
import { formatDuration } from '../../format/time';

/** A replica fetches at least twice per second, so one that is silent for this long is down or cut off. */
const SILENT_MS = 5_000;

/** What the diagram shows about one node. `Running` and `Unknown` occur only without a leader. */
export interface ReplicaStatus {
  readonly nodeId: number;
  readonly state: 'Leader' | 'Following' | 'Behind' | 'Down' | 'Running' | 'Unknown';
  readonly detail: string;
}

/** Classifies a replica by the leader's clock, which the leader reports as its own last fetch time. */
export function replicaStatus(replica: QuorumReplica, { leaderId, voters }: Quorum): ReplicaStatus {
  const { nodeId = 0, lag, logEndOffset, lastFetchTime, lastCaughtUpTime } = replica;
  if (nodeId === leaderId) return { nodeId, state: 'Leader', detail: `log end ${logEndOffset ?? 0}` };
  const now = voters.find((voter) => voter.nodeId === leaderId)?.lastFetchTime;
  const sinceMs = (time: Timestamp | undefined): number =>
    now && time ? timestampMs(now) - timestampMs(time) : Infinity;
  if (lastFetchTime === undefined) return { nodeId, state: 'Down', detail: 'no fetch in this epoch' };
  const silentMs = sinceMs(lastFetchTime);
  if (silentMs > SILENT_MS) return { nodeId, state: 'Down', detail: `no fetch for ${formatDuration(silentMs)}` };
  const isBehind = lag !== 0n && sinceMs(lastCaughtUpTime) > SILENT_MS;
  return { nodeId, state: isBehind ? 'Behind' : 'Following', detail: `lag ${formatCount(lag)}` };
}

/** How many voters keep up with the log, and how many of them the quorum can lose; negative without a majority. */
export function quorumMargin(voters: readonly ReplicaStatus[]): { readonly healthy: number; readonly spare: number } {
  const healthy = voters.filter(({ state }) => state === 'Leader' || state === 'Following').length;
  return { healthy, spare: healthy - Math.floor(voters.length / 2) - 1 };
}
