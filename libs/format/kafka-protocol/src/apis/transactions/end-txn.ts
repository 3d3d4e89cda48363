import { defineApi } from '../../api';
import { bool, int16, int32, int64, int64Clamped, string } from '../../field';

/**
 * EndTxn (26): commits or aborts a transaction (KIP-98).
 * v2 PRODUCER_FENCED (KIP-588); v3 flexible; v4 TRANSACTION_ABORTABLE; v5 a new producer epoch for the next transaction (KIP-890).
 */
export const endTxn = defineApi({
  key: 26,
  name: 'EndTxn',
  versions: { min: 0, max: 5 },
  flexibleSince: 3,
  request: {
    transactionalId: string('0+'),
    producerId: int64Clamped('0+'),
    producerEpoch: int16('0+'),
    committed: bool('0+'),
  },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('0+'),
    producerId: int64('5+', { default: -1 }),
    producerEpoch: int16('5+', { default: -1 }),
  },
});
