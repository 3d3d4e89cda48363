// Fast fencing (decision 69) with complete brokers and the production controller, which both modes share.
import { createTopicsRpc } from '@milena/cluster-protocol';
import { ZookeeperModeFixture } from './testing/zookeeper-mode-fixture';

const ALL = [1, 2, 3];
const TOPIC = 'orders';

/** Three brokers and a partition on all of them. The controller is neither its `leader` nor `follower`. */
async function setUp() {
  const fixture = await ZookeeperModeFixture.started(...ALL);
  const controller = fixture.controller()!.id;
  const [leader, follower] = ALL.filter((id) => id !== controller) as [number, number];
  const assignments = [{ partition: 0, brokerIds: [leader, follower, controller] }];
  const topic = { name: TOPIC, partitions: -1, replicationFactor: -1, assignments, configs: [] };
  const request = { principal: 'User:alice', topics: [topic], validateOnly: false, timeoutMs: 5_000 };
  await fixture.call(controller, createTopicsRpc, request);
  await fixture.time.advance(2_000);
  const { network } = fixture;
  return {
    fixture,
    controller,
    leader,
    follower,
    partition: () => fixture.broker(controller).server.context.image().topicByName(TOPIC)!.partition(0)!,
    fencings: () =>
      ALL.flatMap((id) => fixture.broker(id).logger.lines).filter((line) => line.message === 'fencing a broker'),
    /** Cuts a broker off from the other brokers, but not from its clients or ZooKeeper. */
    isolate(id: number) {
      for (const other of ALL.filter((each) => each !== id)) {
        network.block(`host${id}`, `host${other}`);
        network.block(`host${other}`, `host${id}`);
      }
    },
    /** Writes with acks=1. `error` is undefined until the broker responds. */
    write(id: number, value: string) {
      const response: { error?: string } = {};
      void fixture.append(id, TOPIC, value, 1).then(({ error }) => (response.error = error));
      return response;
    },
  };
}

describe('a hung broker', () => {
  it('loses its leaderships after 2 s, and rejoins the ISR when it resumes', async () => {
    const { fixture, leader, follower, partition } = await setUp();
    fixture.pause(leader);
    await fixture.time.advance(1_400);
    expect(partition().leader).toBe(leader);
    await fixture.time.advance(800);
    expect(partition().leader).toBe(follower);
    fixture.resume(leader);
    await fixture.until('it is in the ISR', () => partition().isr.includes(leader), 2_000);
  });

  it('delays acks=all on the partitions that it follows by 2 s', async () => {
    const { fixture, leader, follower } = await setUp();
    fixture.pause(follower);
    const startMs = fixture.time.nowMs();
    expect((await fixture.produce(leader, TOPIC, 'a')).error).toBe('NONE');
    expect(fixture.time.nowMs() - startMs).toBeLessThan(2_200);
  });
});

describe('no broker is fenced', () => {
  it.each([300, 1_900, 2_500, 4_000])('after the controller was paused for %i ms', async (pauseMs) => {
    const { fixture, controller, fencings } = await setUp();
    fixture.pause(controller);
    await fixture.time.advance(pauseMs);
    fixture.resume(controller);
    await fixture.time.advance(5_000);
    expect(fencings()).toEqual([]);
  });

  it('for repeated pauses of 1.2 s', async () => {
    const { fixture, leader, fencings } = await setUp();
    for (let round = 0; round < 10; round += 1) {
      fixture.pause(leader);
      await fixture.time.advance(1_200);
      fixture.resume(leader);
      await fixture.time.advance(100 + 50 * round);
    }
    expect(fencings()).toEqual([]);
  });

  it('across links with a latency of 100 to 200 ms', async () => {
    const { fixture, fencings } = await setUp();
    fixture.network.setLatency({ min: 100, max: 200 });
    await fixture.time.advance(30_000);
    expect(fencings()).toEqual([]);
  });

  it('while the controller is cut off from most brokers for 5 s', async () => {
    const { fixture, controller, isolate, fencings } = await setUp();
    isolate(controller);
    await fixture.time.advance(5_000);
    expect(fencings()).toEqual([]);
  });
});

describe('records written with acks=1', () => {
  it('survive an outage of their leader that is shorter than the session timeout', async () => {
    const { fixture, leader, isolate, write, partition } = await setUp();
    write(leader, 'a');
    await fixture.time.advance(50);
    isolate(leader);
    const unreplicated = write(leader, 'b');
    await fixture.time.advance(1);
    expect(unreplicated.error).toBe('NONE');
    await fixture.time.advance(6_000);
    fixture.network.healAll();
    await fixture.time.advance(6_000);
    expect(await fixture.read(partition().leader, TOPIC)).toEqual(['a', 'b']);
  });

  it('are not acknowledged by a leader that may have been replaced', async () => {
    const { fixture, leader, follower, isolate, write, partition } = await setUp();
    isolate(leader);
    const response = write(leader, 'a');
    await fixture.time.advance(4_000);
    expect([partition().leader, response.error]).toEqual([follower, undefined]);
    fixture.network.healAll();
    await fixture.until('a response', () => response.error !== undefined);
    expect(response.error).toBe('NOT_LEADER_OR_FOLLOWER');
  });

  it('do not wait for a hung follower', async () => {
    const { fixture, leader, follower, write } = await setUp();
    fixture.pause(follower);
    const response = write(leader, 'a');
    await fixture.time.advance(20);
    expect(response.error).toBe('NONE');
  });

  it('do not wait once the controller and the followers have been unreachable for the session timeout', async () => {
    const { fixture, leader, isolate, write } = await setUp();
    isolate(leader);
    await fixture.time.advance(9_500);
    const response = write(leader, 'a');
    await fixture.time.advance(1);
    expect(response.error).toBe('NONE');
  });

  it('stop delaying the fencing of their leader after a session timeout without such writes', async () => {
    const { fixture, leader, follower, write, partition } = await setUp();
    write(leader, 'a');
    await fixture.time.advance(10_000);
    fixture.pause(leader);
    await fixture.time.advance(2_200);
    expect(partition().leader).toBe(follower);
  });
});
