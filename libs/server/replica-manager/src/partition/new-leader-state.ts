import type { PartitionState } from '@milena/metadata';
import { invariant, type Offset } from '@milena/model';
import { LeaderState } from '@milena/replication';
import type { PartitionOptions } from './partition-options';

/** The log state and settings of a partition at the moment when this broker becomes its leader. */
export interface LeaderStart {
  /** The latest leader epoch in the log. */
  readonly latestEpoch: number;
  readonly epochStartOffset: Offset;
  readonly highWatermark: Offset;
  readonly minInsyncReplicas: number;
}

/** Creates the `LeaderState` for the leader epoch in `state`. */
export function newLeaderState(
  options: Pick<PartitionOptions<unknown>, 'nodeId' | 'lagTimeMaxMs' | 'isEligible' | 'clock'>,
  state: PartitionState,
  start: LeaderStart,
): LeaderState {
  const { nodeId, lagTimeMaxMs, isEligible, clock } = options;
  const { leaderEpoch, partitionEpoch, replicas, isr } = state;
  invariant(
    leaderEpoch >= start.latestEpoch,
    'the new leader epoch must not be older than the latest epoch in the log',
    { leaderEpoch, ...start },
  );
  return new LeaderState({
    ...start,
    localId: nodeId,
    leaderEpoch,
    partitionEpoch,
    replicas,
    isr,
    lagTimeMaxMs,
    isEligible,
    nowMs: clock.monotonicMs(),
  });
}
