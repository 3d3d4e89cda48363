import { errorCode, errorName, failure, success, type Result } from '@milena/model';
import { ShareStateService } from '@milena/proto/share/share_state';
import { defineRpc } from '../rpc';
import { naturalFromWire, naturalOrNoneFromWire, offsetOrNoneFromWire } from '../wire-values';
import {
  sharePartitionFromWire,
  stateBatchesFromWire,
  stateBatchesToWire,
  type SharePartitionId,
  type ShareStateBatchData,
} from './share-wire';

/** Request for the persisted state of a share partition. */
export interface ReadShareState {
  readonly key: SharePartitionId;
  /** Leader epoch of the partition leader; -1 if the caller is not the leader and only inspects the state. */
  readonly leaderEpoch: number;
}

/** The persisted state of a share partition. */
export interface PersistedShareState {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  /** Share-partition start offset; -1 if the group has not started consuming. */
  readonly startOffset: number;
  /** Number of records from `startOffset` on whose delivery is complete; -1 if unknown. */
  readonly deliveryCompleteCount: number;
  readonly batches: readonly ShareStateBatchData[];
}

/** Returns the persisted state of a share partition, and fences leaders with an older epoch than the caller's. */
export const readShareStateRpc = defineRpc(
  ShareStateService.method.readState,
  {
    toWire: (request: ReadShareState) => ({ ...request }),
    fromWire: ({ key, leaderEpoch }): ReadShareState => ({
      key: sharePartitionFromWire(key),
      leaderEpoch: naturalOrNoneFromWire(leaderEpoch, 'leader epoch'),
    }),
  },
  {
    toWire(outcome: Result<PersistedShareState>) {
      if (!outcome.ok) return { errorCode: errorCode(outcome.error.code) };
      const { startOffset, batches, ...state } = outcome.value;
      return { ...state, startOffset: BigInt(startOffset), batches: stateBatchesToWire(batches) };
    },
    fromWire(message): Result<PersistedShareState> {
      const error = errorName(message.errorCode);
      if (error !== 'NONE') return failure(error, 'the share coordinator rejected the request');
      return success({
        stateEpoch: naturalFromWire(message.stateEpoch, 'state epoch'),
        leaderEpoch: naturalOrNoneFromWire(message.leaderEpoch, 'leader epoch'),
        startOffset: offsetOrNoneFromWire(message.startOffset),
        deliveryCompleteCount: naturalOrNoneFromWire(message.deliveryCompleteCount, 'count'),
        batches: stateBatchesFromWire(message.batches),
      });
    },
  },
);
