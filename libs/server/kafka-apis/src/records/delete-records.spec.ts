import { deleteRecords } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { AUDIT, EVENTS, FakeBroker, mirrorRecord, testUuid, topicRecords } from '../testing/fake-broker';

describe('DeleteRecords', () => {
  it('deletes from existing partitions, and returns their low watermarks', async () => {
    const broker = new FakeBroker();
    const topics = [
      {
        name: EVENTS.name,
        partitions: [
          { partitionIndex: 0, offset: 5 },
          { partitionIndex: 9, offset: 5 },
        ],
      },
      { name: AUDIT.name, partitions: [{ partitionIndex: 0, offset: -1 }] },
    ];
    const response = await broker.call(deleteRecords, 2, { topics, timeoutMs: 900 });
    const unknown = errorCode('UNKNOWN_TOPIC_OR_PARTITION');
    expect(response.topics).toMatchObject([
      {
        partitions: [
          { errorCode: 0, lowWatermark: 5 },
          { errorCode: unknown, lowWatermark: -1 },
        ],
      },
      { partitions: [{ errorCode: 0, lowWatermark: 5 }] },
    ]);
    expect(broker.deletions).toEqual([
      { topicPartition: { topic: EVENTS.name, partition: 0 }, before: 5 },
      { topicPartition: { topic: AUDIT.name, partition: 0 }, before: 'high-watermark' },
    ]);
  });

  it('rejects a read-only mirror', async () => {
    const broker = new FakeBroker();
    broker.commit([mirrorRecord(AUDIT)]);
    const topics = [{ name: AUDIT.name, partitions: [{ partitionIndex: 0, offset: 5 }] }];
    const response = await broker.call(deleteRecords, 2, { topics, timeoutMs: 900 });
    expect(response.topics).toMatchObject([{ partitions: [{ errorCode: errorCode('POLICY_VIOLATION') }] }]);
    expect(broker.deletions).toEqual([]);
  });

  it('rejects compact-only and internal topics', async () => {
    const broker = new FakeBroker();
    const entry = { name: 'cleanup.policy', value: 'compact' };
    broker.commit([{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: AUDIT.name, ...entry }]);
    broker.commit(topicRecords({ name: '__consumer_offsets', id: testUuid(60) }, [1]));
    const partitions = [{ partitionIndex: 0, offset: 5 }];
    const topics = [AUDIT.name, '__consumer_offsets'].map((name) => ({ name, partitions }));
    const response = await broker.call(deleteRecords, 0, { topics, timeoutMs: 900 });
    expect(response.topics).toMatchObject([
      { partitions: [{ errorCode: errorCode('POLICY_VIOLATION') }] },
      { partitions: [{ errorCode: errorCode('INVALID_TOPIC_EXCEPTION') }] },
    ]);
    expect(broker.deletions).toEqual([]);
  });
});
