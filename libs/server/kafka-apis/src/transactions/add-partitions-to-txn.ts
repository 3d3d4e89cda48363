import { addPartitionsToTxn, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { isReadOnlyMirrorName } from '@milena/metadata';
import { errorCode, producerId, type ErrorName } from '@milena/model';
import type { BrokerContext } from '../broker-context';
import type { ApiHandler } from '../api-handler';
import { requestedPartition } from '../requested-topic';
import { producerError } from './producer-errors';

type Request = RequestOf<typeof addPartitionsToTxn>;
type Transaction = Request['transactions'][number];
type TopicResult = NonNullable<ResponseInputOf<typeof addPartitionsToTxn>['resultsByTopicV3AndBelow']>[number];

/** First version that batches transactions. Kafka's brokers use it; clients use earlier versions. */
const BATCHES_SINCE = 4;
const KNOWN_ERRORS = { fencedSince: 2, abortableSince: 5 };

/**
 * AddPartitionsToTxn: older clients send it before they produce. Either all partitions are added or none: if one does
 * not exist or is a read-only mirror, the others get OPERATION_NOT_ATTEMPTED.
 */
export const addPartitionsToTxnApi: ApiHandler<typeof addPartitionsToTxn> = {
  api: addPartitionsToTxn,
  async handle(request, { broker, apiVersion }) {
    if (apiVersion < BATCHES_SINCE) {
      const transaction = {
        transactionalId: request.v3AndBelowTransactionalId,
        producerId: request.v3AndBelowProducerId,
        producerEpoch: request.v3AndBelowProducerEpoch,
        verifyOnly: false,
        topics: request.v3AndBelowTopics,
      };
      return { throttleTimeMs: 0, resultsByTopicV3AndBelow: await add(transaction, broker, apiVersion) };
    }
    const results = request.transactions.map(async (transaction) => ({
      transactionalId: transaction.transactionalId,
      topicResults: await add(transaction, broker, apiVersion),
    }));
    return { throttleTimeMs: 0, errorCode: 0, resultsByTransaction: await Promise.all(results) };
  },
};

async function add(transaction: Transaction, broker: BrokerContext, version: number): Promise<readonly TopicResult[]> {
  const { topics, transactionalId, producerEpoch, verifyOnly } = transaction;
  const image = broker.image();
  const rejection = (name: string, partition: number): ErrorName | undefined => {
    const found = requestedPartition(image, { name }, partition);
    if (!found.ok) return found.error.code;
    return isReadOnlyMirrorName(image, name) ? 'POLICY_VIOLATION' : undefined;
  };
  const areWritable = topics.every(({ name, partitions }) =>
    partitions.every((each) => rejection(name, each) === undefined),
  );
  const outcome = async (): Promise<ErrorName> => {
    if (!areWritable) return 'OPERATION_NOT_ATTEMPTED';
    if (transactionalId === '' || transaction.producerId < 0) return 'INVALID_REQUEST';
    return broker.transactions.addPartitions({
      transactionalId,
      producerId: producerId(transaction.producerId),
      producerEpoch,
      verifyOnly,
      partitions: topics.map(({ name, partitions }) => ({ topic: name, partitions })),
    });
  };
  const error = producerError(await outcome(), version, KNOWN_ERRORS);
  return topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: errorCode((areWritable ? undefined : rejection(name, partitionIndex)) ?? error),
    })),
  }));
}
