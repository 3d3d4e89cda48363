import type { PartitionState } from '@milena/metadata';
import type { Offset } from '@milena/model';
import { LeaderState } from '@milena/replication';
import type { PartitionOptions } from './partition-options';

/** The log state and settings of a partition at the moment when this broker becomes its leader. */
export interface LeaderStart {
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
