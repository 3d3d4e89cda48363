import type { AddTransactionPartitions } from '@milena/cluster-protocol';
import { addOffsetsToTxn, addPartitionsToTxn } from '@milena/kafka-protocol';
import { errorCode, failure, success, type ErrorName } from '@milena/model';
import { AUDIT, EVENTS, FakeBroker, mirrorRecord } from '../testing/fake-broker';

function broker(error: ErrorName = 'NONE') {
  const fake = new FakeBroker();
  const requested: AddTransactionPartitions[] = [];
  fake.transactions = {
    addPartitions: (request) => {
      requested.push(request);
      return Promise.resolve(error);
    },
  };
  return { fake, requested };
}

const topics = (...names: string[]) => names.map((name) => ({ name, partitions: [0] }));
const old = (names: readonly string[]) => ({
  v3AndBelowTransactionalId: 'orders',
  v3AndBelowProducerId: 7,
  v3AndBelowProducerEpoch: 2,
  v3AndBelowTopics: topics(...names),
});
const outcome = (name: string, error: ErrorName) => ({
  name,
  resultsByPartition: [{ partitionIndex: 0, partitionErrorCode: errorCode(error) }],
});
const producer = { transactionalId: 'orders', producerId: 7, producerEpoch: 2 };

describe('AddPartitionsToTxn', () => {
  it('adds the requested partitions', async () => {
    const { fake, requested } = broker();
    const response = await fake.call(addPartitionsToTxn, 3, old([EVENTS.name]));
    expect(response.resultsByTopicV3AndBelow).toEqual([outcome(EVENTS.name, 'NONE')]);
    expect(requested).toEqual([
      { ...producer, verifyOnly: false, partitions: [{ topic: EVENTS.name, partitions: [0] }] },
    ]);
  });

  it('adds nothing when one of the partitions does not exist', async () => {
    const { fake, requested } = broker();
    const response = await fake.call(addPartitionsToTxn, 3, old([EVENTS.name, 'none']));
    const expected = [outcome(EVENTS.name, 'OPERATION_NOT_ATTEMPTED'), outcome('none', 'UNKNOWN_TOPIC_OR_PARTITION')];
    expect(response.resultsByTopicV3AndBelow).toEqual(expected);
    expect(requested).toEqual([]);
  });

  it('adds nothing when one of the topics is a read-only mirror', async () => {
    const { fake, requested } = broker();
    fake.commit([mirrorRecord(AUDIT)]);
    const response = await fake.call(addPartitionsToTxn, 3, old([EVENTS.name, AUDIT.name]));
    const expected = [outcome(EVENTS.name, 'OPERATION_NOT_ATTEMPTED'), outcome(AUDIT.name, 'POLICY_VIOLATION')];
    expect(response.resultsByTopicV3AndBelow).toEqual(expected);
    expect(requested).toEqual([]);
  });

  it('responds to brokers per transaction, and to clients with errors of their version', async () => {
    const { fake } = broker('PRODUCER_FENCED');
    const transactions = [{ ...producer, verifyOnly: true, topics: topics(AUDIT.name) }];
    const response = await fake.call(addPartitionsToTxn, 5, { transactions });
    expect(response.resultsByTransaction).toEqual([
      { transactionalId: 'orders', topicResults: [outcome(AUDIT.name, 'PRODUCER_FENCED')] },
    ]);
    const older = await fake.call(addPartitionsToTxn, 1, old([AUDIT.name]));
    expect(older.resultsByTopicV3AndBelow).toEqual([outcome(AUDIT.name, 'INVALID_PRODUCER_EPOCH')]);
  });
});

describe('AddOffsetsToTxn', () => {
  it("adds the group's __consumer_offsets partition", async () => {
    const { fake, requested } = broker();
    fake.groups = {
      partitionFor: () => 11,
      locate: () => Promise.resolve(success({ nodeId: 1 })),
    };
    expect(await fake.call(addOffsetsToTxn, 3, { ...producer, groupId: 'g' })).toMatchObject({ errorCode: 0 });
    expect(requested[0]?.partitions).toEqual([{ topic: '__consumer_offsets', partitions: [11] }]);
    const rejected = await fake.call(addOffsetsToTxn, 3, { ...producer, producerId: -1, groupId: 'g' });
    expect(rejected.errorCode).toBe(errorCode('INVALID_REQUEST'));
  });

  it('returns COORDINATOR_NOT_AVAILABLE while __consumer_offsets cannot be created', async () => {
    const { fake, requested } = broker();
    fake.groups = { locate: () => Promise.resolve(failure('COORDINATOR_NOT_AVAILABLE', 'too few brokers')) };
    const response = await fake.call(addOffsetsToTxn, 3, { ...producer, groupId: 'g' });
    expect([response.errorCode, requested]).toEqual([errorCode('COORDINATOR_NOT_AVAILABLE'), []]);
  });
});
