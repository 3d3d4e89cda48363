import { array, int16, int32, int32List, int64, int8, string } from '../field';
import { defineRecordSchema } from './record-schema';

/** Key of a transactional id in `__transaction_state`. */
export const transactionLogKey = defineRecordSchema({ transactionalId: string('0+') }, { min: 0, max: 0 });

/**
 * The state of a transactional id in `__transaction_state`. v1 is flexible and adds the producer ids before and after
 * an epoch overflow and the client's transaction version (KIP-890), and the epoch of the next producer id (KIP-939).
 */
export const transactionLogValue = defineRecordSchema(
  {
    producerId: int64('0+'),
    previousProducerId: int64('1+', { tag: 0, default: -1 }),
    nextProducerId: int64('1+', { tag: 1, default: -1 }),
    producerEpoch: int16('0+'),
    nextProducerEpoch: int16('1+', { tag: 3, default: -1 }),
    transactionTimeoutMs: int32('0+'),
    transactionStatus: int8('0+'),
    transactionPartitions: array('0+', { topic: string('0+'), partitionIds: int32List('0+') }, { nullable: '0+' }),
    transactionLastUpdateTimestampMs: int64('0+'),
    transactionStartTimestampMs: int64('0+'),
    clientTransactionVersion: int16('1+', { tag: 2, default: 0 }),
  },
  { min: 0, max: 1, flexibleFrom: 1 },
);
