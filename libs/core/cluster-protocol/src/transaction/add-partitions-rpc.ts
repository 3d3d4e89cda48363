import { TransactionService } from '@milena/proto/transaction/transaction';
import { errorCode, errorName, type ErrorName, type ProducerId } from '@milena/model';
import { defineRpc } from '../rpc';
import { naturalFromWire } from '../wire-values';
import { producerIdFromWire, topicsFromWire, topicsToWire, type TransactionTopicPartitions } from './transaction-wire';

/** Request to add partitions to a transaction, or to verify that it includes them. */
export interface AddTransactionPartitions {
  readonly transactionalId: string;
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  readonly partitions: readonly TransactionTopicPartitions[];
  /** If true, only verifies that the transaction includes the partitions. */
  readonly verifyOnly: boolean;
}

/**
 * Adds partitions to a producer's open transaction, or verifies that it includes them. The response is a Kafka error
 * name.
 */
export const addPartitionsRpc = defineRpc(
  TransactionService.method.addPartitions,
  {
    toWire: ({ producerId, partitions, ...request }: AddTransactionPartitions) => ({
      ...request,
      producerId: BigInt(producerId),
      topics: topicsToWire(partitions),
    }),
    fromWire: (message): AddTransactionPartitions => ({
      transactionalId: message.transactionalId,
      producerId: producerIdFromWire(message.producerId),
      producerEpoch: naturalFromWire(message.producerEpoch, 'producer epoch'),
      verifyOnly: message.verifyOnly,
      partitions: topicsFromWire(message.topics),
    }),
  },
  {
    toWire: (error: ErrorName) => ({ errorCode: errorCode(error) }),
    fromWire: (message): ErrorName => errorName(message.errorCode),
  },
);
