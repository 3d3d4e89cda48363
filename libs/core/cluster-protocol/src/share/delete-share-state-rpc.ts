import { errorCode, errorName, type ErrorName } from '@milena/model';
import { DeleteShareStateRequestSchema, DeleteShareStateResponseSchema } from '@milena/proto';
import { defineRpc } from '../rpc';
import { sharePartitionFromWire, type SharePartitionId } from './share-wire';

/** Deletes the state of a share partition. The response is a Kafka error name. */
export const deleteShareStateRpc = defineRpc(
  'share.v1.ShareStateService/DeleteState',
  {
    schema: DeleteShareStateRequestSchema,
    toWire: (key: SharePartitionId) => ({ key }),
    fromWire: ({ key }): SharePartitionId => sharePartitionFromWire(key),
  },
  {
    schema: DeleteShareStateResponseSchema,
    toWire: (error: ErrorName) => ({ errorCode: errorCode(error) }),
    fromWire: (message): ErrorName => errorName(message.errorCode),
  },
);
