import type { RecordDeletion } from './record-deletion';
import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

async function setUp() {
  const brokers = new ReplicaFixture();
  await brokers.start(1, 2);
  brokers.createTopic([1, 2]);
  await brokers.time.advance(100);
  for (const value of ['a', 'b', 'c']) await brokers.produced(1, [value]);
  const managerOf = (id: number) => brokers.broker(id).server.context.replicaManager;
  const topicPartition = { topic: TOPIC.name, partition: 0 };
  /** Deletes records as a request with a timeout of 5 s does. Returns the low watermark or the error. */
  const request = async (before: RecordDeletion['before'], broker = 1) => {
    const deadlineMs = brokers.broker(broker).server.context.platform.clock.monotonicMs() + 5_000;
    const deleted = managerOf(broker).deleteRecords({ topicPartition, before });
    const result = deleted.ok ? await managerOf(broker).awaitLowWatermark(deleted.value, deadlineMs) : deleted;
    return result.ok ? result.value : result.error.code;
  };
  const remove = (before: RecordDeletion['before'], broker = 1) =>
    brokers.time.resolve(request(before, broker), 60_000);
  return { brokers, request, remove };
}

describe('deleting records', () => {
  it('succeeds only when a follower that takes over at once no longer has the records', async () => {
    const { brokers, remove } = await setUp();
    expect([await remove(2), await remove(1)]).toEqual([2, 2]);
    brokers.kill(1);
    brokers.changePartition({ leader: 2, isr: [2] });
    await brokers.time.advance(100);
    expect([await remove(0, 2), await remove('high-watermark', 2)]).toEqual([0, 'REQUEST_TIMED_OUT']);
    expect(await brokers.fetched(2, 1)).toMatchObject({ error: 'OFFSET_OUT_OF_RANGE' });
  });

  it('times out while a live follower is paused, also when it is retried', async () => {
    const { brokers, remove } = await setUp();
    brokers.network.block('host1', 'host2');
    expect([await remove(2), await remove(2)]).toEqual(['REQUEST_TIMED_OUT', 'REQUEST_TIMED_OUT']);
  });

  it('stops waiting for a follower when its broker is fenced', async () => {
    const { brokers, request } = await setUp();
    brokers.network.block('host1', 'host2');
    const response = request(2);
    await brokers.time.advance(1_000);
    brokers.log.append([
      {
        type: 'BrokerRegistrationChangeRecord',
        brokerId: 2,
        brokerEpoch: brokers.log.image.broker(2)!.epoch,
        fenced: true,
      },
    ]);
    expect(await brokers.time.resolve(response, 100)).toBe(2);
  });

  it('admits a follower that missed the deletion to the ISR only after it has applied it', async () => {
    const { brokers, remove } = await setUp();
    brokers.changePartition({ isr: [1] });
    brokers.network.block('host1', 'host2');
    await remove(2);
    // The leader receives the follower's fetches at the log end offset, but its responses are lost.
    await brokers.time.advance(30_000);
    expect(brokers.partition.isr).toEqual([1]);
    brokers.network.healAll();
    await brokers.time.advance(60_000);
    expect(brokers.partition.isr).toEqual([1, 2]);
  });

  it('fails when the leader changes meanwhile', async () => {
    const { brokers, request } = await setUp();
    brokers.network.block('host1', 'host2');
    const response = request(2);
    brokers.changePartition({ leader: 2 });
    expect(await brokers.time.resolve(response, 100)).toBe('NOT_LEADER_OR_FOLLOWER');
  });

  it('is rejected above the high watermark and on a follower', async () => {
    const { brokers, remove } = await setUp();
    brokers.network.block('host2', 'host1');
    brokers.produce(1, ['d']);
    expect([await remove(4), await remove(-2), await remove(1, 2)]).toEqual([
      'OFFSET_OUT_OF_RANGE',
      'OFFSET_OUT_OF_RANGE',
      'NOT_LEADER_OR_FOLLOWER',
    ]);
  });
});
