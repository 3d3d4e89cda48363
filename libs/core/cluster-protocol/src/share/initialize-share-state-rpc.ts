import { errorCode, errorName, type ErrorName } from '@milena/model';
import { ShareStateService } from '@milena/proto/share/share_state';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { sharePartitionFromWire, type SharePartitionId } from './share-wire';

/** Request to initialize or re-initialize the state of a share partition. */
export interface InitializeShareState {
  readonly key: SharePartitionId;
  readonly stateEpoch: number;
  /** Share-partition start offset; -1 lets the partition leader choose it. */
  readonly startOffset: number;
}

/** Initializes the state of a share partition. The response is a Kafka error name. */
export const initializeShareStateRpc = defineRpc(
  ShareStateService.method.initializeState,
  {
    toWire: ({ startOffset, ...request }: InitializeShareState) => ({ ...request, startOffset: BigInt(startOffset) }),
    fromWire: ({ key, stateEpoch, startOffset }): InitializeShareState => ({
      key: sharePartitionFromWire(key),
      stateEpoch: naturalFromWire(stateEpoch, 'state epoch'),
      startOffset: offsetOrNoneFromWire(startOffset),
    }),
  },
  {
    toWire: (error: ErrorName) => ({ errorCode: errorCode(error) }),
    fromWire: (message): ErrorName => errorName(message.errorCode),
  },
);
