import type { AddTransactionPartitions } from '@milena/cluster-protocol';
import { addOffsetsToTxn, addPartitionsToTxn } from '@milena/kafka-protocol';
import { errorCode, failure, success, type ErrorName } from '@milena/model';
import { AUDIT, EVENTS, FakeBroker } from '../testing/fake-broker';

function broker(error: ErrorName = 'NONE') {
  const fake = new FakeBroker();
  const asked: AddTransactionPartitions[] = [];
  fake.transactions = {
    addPartitions: (request) => {
      asked.push(request);
      return Promise.resolve(error);
    },
  };
  return { fake, asked };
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
    const { fake, asked } = broker();
    const answer = await fake.call(addPartitionsToTxn, 3, old([EVENTS.name]));
    expect(answer.resultsByTopicV3AndBelow).toEqual([outcome(EVENTS.name, 'NONE')]);
    expect(asked).toEqual([{ ...producer, verifyOnly: false, partitions: [{ topic: EVENTS.name, partitions: [0] }] }]);
  });

  it('adds nothing when one of the partitions does not exist', async () => {
    const { fake, asked } = broker();
    const answer = await fake.call(addPartitionsToTxn, 3, old([EVENTS.name, 'none']));
    const expected = [outcome(EVENTS.name, 'OPERATION_NOT_ATTEMPTED'), outcome('none', 'UNKNOWN_TOPIC_OR_PARTITION')];
    expect(answer.resultsByTopicV3AndBelow).toEqual(expected);
    expect(asked).toEqual([]);
  });

  it('responds to brokers per transaction, and to clients with errors of their version', async () => {
    const { fake } = broker('PRODUCER_FENCED');
    const transactions = [{ ...producer, verifyOnly: true, topics: topics(AUDIT.name) }];
    const answer = await fake.call(addPartitionsToTxn, 5, { transactions });
    expect(answer.resultsByTransaction).toEqual([
      { transactionalId: 'orders', topicResults: [outcome(AUDIT.name, 'PRODUCER_FENCED')] },
    ]);
    const older = await fake.call(addPartitionsToTxn, 1, old([AUDIT.name]));
    expect(older.resultsByTopicV3AndBelow).toEqual([outcome(AUDIT.name, 'INVALID_PRODUCER_EPOCH')]);
  });
});

describe('AddOffsetsToTxn', () => {
  it("adds the group's __consumer_offsets partition", async () => {
    const { fake, asked } = broker();
    fake.groups = {
      partitionFor: () => 11,
      locate: () => Promise.resolve(success({ nodeId: 1 })),
    };
    expect(await fake.call(addOffsetsToTxn, 3, { ...producer, groupId: 'g' })).toMatchObject({ errorCode: 0 });
    expect(asked[0]?.partitions).toEqual([{ topic: '__consumer_offsets', partitions: [11] }]);
    const refused = await fake.call(addOffsetsToTxn, 3, { ...producer, producerId: -1, groupId: 'g' });
    expect(refused.errorCode).toBe(errorCode('INVALID_REQUEST'));
  });

  it('returns COORDINATOR_NOT_AVAILABLE while __consumer_offsets cannot be created', async () => {
    const { fake, asked } = broker();
    fake.groups = { locate: () => Promise.resolve(failure('COORDINATOR_NOT_AVAILABLE', 'too few brokers')) };
    const response = await fake.call(addOffsetsToTxn, 3, { ...producer, groupId: 'g' });
    expect([response.errorCode, asked]).toEqual([errorCode('COORDINATOR_NOT_AVAILABLE'), []]);
  });
});
