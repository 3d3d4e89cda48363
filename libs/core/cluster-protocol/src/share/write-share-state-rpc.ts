import { errorCode, errorName, type ErrorName } from '@milena/model';
import { ShareStateService } from '@milena/proto/share/share_state';
import { defineRpc } from '../rpc';
import { naturalFromWire, naturalOrNoneFromWire, offsetFromWire } from '../wire-values';
import type { PersistedShareState } from './read-share-state-rpc';
import { sharePartitionFromWire, stateBatchesFromWire, stateBatchesToWire, type SharePartitionId } from './share-wire';

/** Request from the partition leader to persist the state of a share partition. */
export type WriteShareState = PersistedShareState & { readonly key: SharePartitionId };

/** Persists the state of a share partition. The response is a Kafka error name. */
export const writeShareStateRpc = defineRpc(
  ShareStateService.method.writeState,
  {
    toWire: ({ startOffset, batches, ...request }: WriteShareState) => ({
      ...request,
      startOffset: BigInt(startOffset),
      batches: stateBatchesToWire(batches),
    }),
    fromWire: (message): WriteShareState => ({
      key: sharePartitionFromWire(message.key),
      stateEpoch: naturalFromWire(message.stateEpoch, 'state epoch'),
      leaderEpoch: naturalFromWire(message.leaderEpoch, 'leader epoch'),
      startOffset: offsetFromWire(message.startOffset),
      deliveryCompleteCount: naturalOrNoneFromWire(message.deliveryCompleteCount, 'count'),
      batches: stateBatchesFromWire(message.batches),
    }),
  },
  {
    toWire: (error: ErrorName) => ({ errorCode: errorCode(error) }),
    fromWire: (message): ErrorName => errorName(message.errorCode),
  },
);
