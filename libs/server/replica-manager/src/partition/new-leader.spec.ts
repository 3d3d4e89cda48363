import { materializeBytes } from '@milena/bytes';
import { TOPIC, valuesOf } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';
import type { RecordDeletion } from './record-deletion';

const SELECTOR = { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' };

/** Broker 2 leads after all brokers were killed. It has 3 acknowledged records, and its checkpoint covers the first. */
async function setUp() {
  const brokers = new ReplicaFixture({ config: SELECTOR, racks: { 1: 'a', 2: 'b', 3: 'c' } });
  await brokers.start(1, 2, 3);
  brokers.createTopic([1, 2, 3], {}, { 'min.insync.replicas': '2' });
  await brokers.time.advance(100);
  await brokers.produced(1, ['a']);
  await brokers.time.advance(5_500);
  await brokers.produced(1, ['b', 'c']);
  for (const id of [1, 2, 3]) brokers.kill(id);
  brokers.changePartition({ leader: 2, isr: [2] });
  await brokers.start(2);
  const { replicaManager } = brokers.broker(2).server.context;
  const remove = (before: RecordDeletion['before']) => {
    const deleted = replicaManager.deleteRecords({ topicPartition: { topic: TOPIC.name, partition: 0 }, before });
    return deleted.ok ? deleted.value.before : deleted.error.code;
  };
  const catchUp = async () => {
    await brokers.start(3);
    await brokers.time.advance(2_000);
  };
  return { brokers, remove, catchUp };
}

describe('a new leader whose high watermark is below acknowledged records', () => {
  it('serves the records that it knows to be committed, and reports where the end may be', async () => {
    const { brokers, catchUp } = await setUp();
    const fetched = await brokers.fetched(2, 0);
    expect(valuesOf(materializeBytes(fetched.records))).toEqual(['a']);
    expect(fetched).toMatchObject({ highWatermark: 1, catchUpOffset: 3 });
    expect(await brokers.fetched(2, 1)).toMatchObject({ error: 'NONE', records: { length: 0 }, catchUpOffset: 3 });
    await catchUp();
    expect(await brokers.fetched(2, 1)).toMatchObject({ highWatermark: 3, catchUpOffset: undefined });
    expect(await brokers.readable(2)).toEqual(['a', 'b', 'c']);
  });

  it('lists no latest offset', async () => {
    const { brokers, catchUp } = await setUp();
    expect(brokers.latest(2)).toMatchObject({ error: 'OFFSET_NOT_AVAILABLE' });
    await catchUp();
    expect(brokers.latest(2)).toMatchObject({ error: 'NONE', offset: 3 });
  });

  it('has DeleteRecords retried, instead of deleting too little or rejecting an acknowledged offset', async () => {
    const { remove, catchUp } = await setUp();
    expect({ all: remove('high-watermark'), acknowledged: remove(3), beyond: remove(4), known: remove(1) }).toEqual({
      all: 'LEADER_NOT_AVAILABLE',
      acknowledged: 'LEADER_NOT_AVAILABLE',
      beyond: 'OFFSET_OUT_OF_RANGE',
      known: 1,
    });
    await catchUp();
    expect(remove('high-watermark')).toBe(3);
  });

  it('sends no consumer to a follower, which would report the same end', async () => {
    const { brokers } = await setUp();
    brokers.changePartition({ isr: [1, 2, 3] });
    await brokers.start(3);
    await brokers.time.advance(500);
    const fetched = await brokers.fetched(2, 0, { rack: 'c' });
    expect(fetched).not.toHaveProperty('preferredReadReplica');
    expect(fetched).toMatchObject({ catchUpOffset: 3 });
  });
});
