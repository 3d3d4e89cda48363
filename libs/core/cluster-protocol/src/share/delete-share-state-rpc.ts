import { errorCode, errorName, type ErrorName } from '@milena/model';
import { ShareStateService } from '@milena/proto/share/share_state';
import { defineRpc } from '../rpc';
import { sharePartitionFromWire, type SharePartitionId } from './share-wire';

/** Deletes the state of a share partition. The response is a Kafka error name. */
export const deleteShareStateRpc = defineRpc(
  ShareStateService.method.deleteState,
  {
    toWire: (key: SharePartitionId) => ({ key }),
    fromWire: ({ key }): SharePartitionId => sharePartitionFromWire(key),
  },
  {
    toWire: (error: ErrorName) => ({ errorCode: errorCode(error) }),
    fromWire: (message): ErrorName => errorName(message.errorCode),
  },
);
