import { ReplicaFixture } from '../testing/replica-fixture';

type Acks = 1 | -1;
const FAILOVER_MS = 8_000;
const HANDOVER_MS = 3_000;

async function setUp(replicas: readonly number[], minIsr = '2') {
  const fixture = new ReplicaFixture({ executor: 'thread' });
  await fixture.start(1, 2, 3);
  fixture.createTopic(replicas, {}, { 'min.insync.replicas': minIsr });
  await fixture.time.advance(100);
  expect((await fixture.produced(1, ['before'])).error).toBe('NONE');
  return fixture;
}

/** Produces a record to broker 1 that reaches the followers, but not the leader's own disk. */
async function produceUnwritten(fixture: ReplicaFixture, acks: Acks = -1) {
  fixture.writer(1).pause();
  const response = fixture.produce(1, ['waiting'], { acks, timeoutMs: 120_000 });
  await fixture.time.advance(100);
  expect(response.outcome).toBeUndefined();
  return response;
}

const LOSSES: Record<string, (fixture: ReplicaFixture) => void> = {
  'resigns because of a stall': () => undefined,
  'is fenced': (fixture) => fixture.controller.fence(1),
  'is replaced by an election': (fixture) => {
    fixture.changePartition({ leader: 2 });
    void fixture.time.timers.after(200, () => fixture.writer(1).resume());
  },
  'is removed by a reassignment': (fixture) => fixture.controller.reassign('events', [2, 3]),
  'loses its log directory': (fixture) => {
    const replicas = fixture.broker(1).server.replicas();
    for (const directory of replicas.directories.all) replicas.goOffline(directory);
    void fixture.time.timers.after(200, () => fixture.changePartition({ leader: 2, isr: [2, 3] }));
  },
};

describe.each([-1, 1] as const)('a produce request with acks=%i', (acks) => {
  it.each(Object.entries(LOSSES))('succeeds if the followers have its records and the leader %s', async (_, lose) => {
    const fixture = await setUp([1, 2, 3]);
    const response = await produceUnwritten(fixture, acks);
    lose(fixture);
    await fixture.time.advance(FAILOVER_MS);
    expect(response.outcome).toMatchObject({ error: 'NONE', baseOffset: 1 });
    expect(await fixture.readable(2)).toEqual(['before', 'waiting']);
  });
});

describe('a produce request whose leader was replaced', () => {
  it('fails if the new leader lacks its records, although other records are committed at their offsets', async () => {
    const fixture = await setUp([1, 2, 3]);
    const kept = await produceUnwritten(fixture);
    for (const id of [2, 3]) fixture.network.block(`host${id}`, 'host1');
    for (const id of [2, 3]) fixture.network.block('host1', `host${id}`);
    const lost = fixture.produce(1, ['lost']);
    await fixture.time.advance(100);
    fixture.changePartition({ leader: 2, isr: [2, 3] });
    await fixture.time.advance(50);
    expect(await fixture.produced(2, ['other'])).toMatchObject({ error: 'NONE', baseOffset: 2 });
    fixture.network.healAll();
    await fixture.time.advance(HANDOVER_MS);
    expect([kept.outcome?.error, lost.outcome?.error]).toEqual(['NONE', 'NOT_LEADER_OR_FOLLOWER']);
  });

  it.each([
    ['1', [1, 2]],
    ['3', [1, 2, 3]],
  ])('fails if too few replicas have written its records, with min.insync.replicas=%s', async (minIsr, replicas) => {
    const fixture = await setUp(replicas, minIsr);
    const response = await produceUnwritten(fixture);
    await fixture.time.advance(FAILOVER_MS + HANDOVER_MS);
    expect([fixture.partition.leader, response.outcome?.error]).toEqual([2, 'NOT_LEADER_OR_FOLLOWER']);
  });

  it.each([
    ['is dead', 2],
    ['does not exist', -1],
  ])('fails at once if the new leader %s', async (_, leader) => {
    const fixture = await setUp([1, 2, 3]);
    const response = await produceUnwritten(fixture);
    fixture.kill(2);
    fixture.changePartition({ leader });
    await fixture.time.advance(100);
    expect(response.outcome?.error).toBe('NOT_LEADER_OR_FOLLOWER');
  });
});
