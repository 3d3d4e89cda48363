import type { AddTransactionPartitions } from '@milena/cluster-protocol';
import type { TransactionOffsetsRequest } from '@milena/group-coordinator';
import { txnOffsetCommit } from '@milena/kafka-protocol';
import { errorCode, ZERO_UUID, type ErrorName } from '@milena/model';
import { EVENTS, FakeBroker } from '../testing/fake-broker';

const place = { topic: '__consumer_offsets', partition: 3 };

/** A broker whose group coordinator returns the transaction coordinator's error. */
function broker(error: ErrorName = 'NONE') {
  const fake = new FakeBroker();
  const admitted: AddTransactionPartitions[] = [];
  const committed: TransactionOffsetsRequest[] = [];
  fake.transactions = {
    admit: (request) => {
      admitted.push(request);
      return Promise.resolve(error);
    },
  };
  fake.groups = {
    commitTransactionOffsets: async (request, admit) => {
      committed.push(request);
      const outcome = await admit(place);
      return { topics: [{ topic: EVENTS.name, partitions: [{ partition: 0, error: outcome }] }] };
    },
  };
  return { fake, admitted, committed };
}

const partitions = [{ partitionIndex: 0, committedOffset: 5, committedMetadata: null }];
const request = (version: number, index = 0) => ({
  transactionalId: 'orders',
  groupId: 'g',
  producerId: 7,
  producerEpoch: 2,
  topics: [
    {
      name: EVENTS.name,
      topicId: version < 6 ? ZERO_UUID : EVENTS.id,
      partitions: partitions.map((each) => ({ ...each, partitionIndex: index })),
    },
  ],
});

describe('TxnOffsetCommit', () => {
  it.each([3, 5, 6])('commits for the transaction, version %i', async (version) => {
    const { fake, admitted, committed } = broker();
    const { topics } = await fake.call(txnOffsetCommit, version, request(version));
    expect(topics[0]?.partitions).toEqual([{ partitionIndex: 0, errorCode: 0 }]);
    const transaction = { producerId: 7, producerEpoch: 2 };
    expect(committed[0]).toMatchObject({ groupId: 'g', generationId: -1, transaction });
    const added = [{ topic: place.topic, partitions: [place.partition] }];
    expect(admitted).toEqual([
      { transactionalId: 'orders', ...transaction, verifyOnly: version < 5, partitions: added },
    ]);
  });

  it.each<[ErrorName, number, ErrorName]>([
    ['CONCURRENT_TRANSACTIONS', 5, 'COORDINATOR_LOAD_IN_PROGRESS'],
    ['PRODUCER_FENCED', 3, 'INVALID_PRODUCER_EPOCH'],
    ['TRANSACTION_ABORTABLE', 3, 'INVALID_TXN_STATE'],
    ['TRANSACTION_ABORTABLE', 4, 'TRANSACTION_ABORTABLE'],
    ['GROUP_ID_NOT_FOUND', 5, 'ILLEGAL_GENERATION'],
    ['GROUP_ID_NOT_FOUND', 6, 'GROUP_ID_NOT_FOUND'],
    ['STALE_MEMBER_EPOCH', 5, 'ILLEGAL_GENERATION'],
    ['STALE_MEMBER_EPOCH', 6, 'STALE_MEMBER_EPOCH'],
  ])('returns %s to clients of version %i as %s', async (error, version, reported) => {
    const { topics } = await broker(error).fake.call(txnOffsetCommit, version, request(version));
    expect(topics[0]?.partitions[0]?.errorCode).toBe(errorCode(reported));
  });

  it('rejects partitions that do not exist', async () => {
    const { topics } = await broker().fake.call(txnOffsetCommit, 3, request(3, 9));
    expect(topics[0]?.partitions[0]?.errorCode).toBe(errorCode('UNKNOWN_TOPIC_OR_PARTITION'));
  });
});
