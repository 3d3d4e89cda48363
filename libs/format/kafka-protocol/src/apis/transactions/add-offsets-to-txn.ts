import { defineApi } from '../../api';
import { int16, int32, int64Clamped, string } from '../../field';

/**
 * AddOffsetsToTxn (25): adds a group to a transaction that is about to commit its offsets (KIP-98). v2 PRODUCER_FENCED
 * (KIP-588); v3 flexible; v4 TRANSACTION_ABORTABLE (KIP-890).
 */
export const addOffsetsToTxn = defineApi({
  key: 25,
  name: 'AddOffsetsToTxn',
  versions: { min: 0, max: 4 },
  flexibleSince: 3,
  request: {
    transactionalId: string('0+'),
    producerId: int64Clamped('0+'),
    producerEpoch: int16('0+'),
    groupId: string('0+'),
  },
  response: { throttleTimeMs: int32('0+'), errorCode: int16('0+') },
});
