import { describeProducers } from '@milena/kafka-protocol';
import { errorCode, failure, NO_OFFSET, offset, producerId, success, timestampMs } from '@milena/model';
import { EVENTS, FakeBroker } from '../testing/fake-broker';

const producer = {
  producerId: producerId(1000),
  epoch: 2,
  batches: [6, 9].map((lastSequence) => {
    return { lastSequence, lastOffset: offset(lastSequence), offsetDelta: 0, timestamp: timestampMs(70) };
  }),
  lastTimestamp: timestampMs(70),
  coordinatorEpoch: -1,
  currentTxnFirstOffset: NO_OFFSET,
};

describe('DescribeProducers', () => {
  it('returns the state of each producer, and describes a duplicate partition once', async () => {
    const broker = new FakeBroker();
    broker.onProducers = () => success([producer, { ...producer, producerId: producerId(1001), batches: [] }]);
    const topics = [{ name: EVENTS.name, partitionIndexes: [0, 0] }];
    const known = { producerEpoch: 2, lastTimestamp: 70, coordinatorEpoch: -1, currentTxnStartOffset: -1 };
    expect((await broker.call(describeProducers, 0, { topics })).topics).toEqual([
      {
        name: EVENTS.name,
        partitions: [
          {
            partitionIndex: 0,
            errorCode: 0,
            errorMessage: null,
            activeProducers: [
              { producerId: 1000, lastSequence: 9, ...known },
              { producerId: 1001, lastSequence: -1, ...known },
            ],
          },
        ],
      },
    ]);
  });

  it.each([
    [EVENTS.name, 'NOT_LEADER_OR_FOLLOWER'],
    ['bad name!', 'INVALID_TOPIC_EXCEPTION'],
  ] as const)('returns the error for %s', async (name, error) => {
    const broker = new FakeBroker();
    broker.onProducers = () => failure('NOT_LEADER_OR_FOLLOWER', 'elsewhere');
    const { topics } = await broker.call(describeProducers, 0, { topics: [{ name, partitionIndexes: [1] }] });
    expect(topics[0]?.partitions).toMatchObject([{ errorCode: errorCode(error), activeProducers: [] }]);
  });
});
