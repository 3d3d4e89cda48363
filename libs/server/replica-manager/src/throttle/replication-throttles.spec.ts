import { testUuid, TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const DEFAULT_RATE = 'replica.reassignment.max.bytes.per.second';
const TOPIC_RATE = 'reassignment.throttled.rate';
const BATCH = ['x'.repeat(10_000)];
const STALLED = 'throttled replicas are not catching up; raise the throttle above the produce rate';

type Configs = Record<string, string>;

/** Starts four brokers with 1 MB in a partition on brokers 1 and 2. */
async function setUp(config: Configs = {}, topicConfig: Configs = {}): Promise<ReplicaFixture> {
  const made = new ReplicaFixture({ config });
  await made.start(1, 2, 3, 4);
  made.createTopic([1, 2], {}, topicConfig);
  await made.time.advance(100);
  for (let batch = 0; batch < 100; batch += 1) await made.produced(1, BATCH);
  // Replicating these batches to broker 2 counted against a leader throttle.
  await made.time.advance(12_000);
  return made;
}

/** Returns the seconds until the ISR has all of `replicas`. */
async function secondsUntilInSync(brokers: ReplicaFixture, replicas: readonly number[]): Promise<number> {
  const startMs = brokers.time.clock.monotonicMs();
  await brokers.time.runUntil(() => replicas.every((id) => brokers.partition.isr.includes(id)), 100_000);
  return (brokers.time.clock.monotonicMs() - startMs) / 1000;
}

function secondsToMove(brokers: ReplicaFixture, replicas = [1, 2, 3]): Promise<number> {
  brokers.controller.reassign(TOPIC.name, replicas);
  return secondsUntilInSync(brokers, replicas);
}

function expectAbout(seconds: number, expected: number): void {
  expect(seconds).toBeGreaterThan(expected * 0.85);
  expect(seconds).toBeLessThan(expected * 1.15);
}

const listed = (side: string, rate: number, replicas = '*'): [Configs, Configs] => [
  { [`${side}.replication.throttled.rate`]: `${rate}` },
  { [`${side}.replication.throttled.replicas`]: replicas },
];
const logEnd = (brokers: ReplicaFixture, id: number) =>
  brokers.broker(id).server.context.replicaLogs.find({ topic: TOPIC.name, partition: 0 })?.logEndOffset ?? 0;

describe('a move of 1 MB at 100 kB/s takes 10 s', () => {
  test.each<[string, Configs, Configs]>([
    ['the leader throttle', ...listed('leader', 100_000, '0:1')],
    ['the follower throttle', ...listed('follower', 100_000, '0:3')],
    ['the default rate', { [DEFAULT_RATE]: '100000' }, {}],
    ['the default rate over gRPC', { [DEFAULT_RATE]: '100000', 'replica.fetch.transport': 'grpc' }, {}],
    ["the topic's rate, which overrides the default", { [DEFAULT_RATE]: '1' }, { [TOPIC_RATE]: '100000' }],
  ])('with %s', async (_, config, topicConfig) => {
    expectAbout(await secondsToMove(await setUp(config, topicConfig)), 10);
  });

  test('with the throttle of the balance that started it', async () => {
    const brokers = await setUp();
    const limits = { concurrentMovesMax: 1, throttleBytesPerSecond: 100_000 };
    const progress = { totalMoves: 1, completedMoves: 0, skippedMoves: 0, totalBytes: 0, completedBytes: 0 };
    const balance = { id: testUuid(7), reason: 'REQUESTED', state: 'RUNNING', startedAtMs: 0, detail: '' } as const;
    const move = { topicId: TOPIC.id, partition: 0, from: [1, 2], to: [1, 2, 3], bytes: 0 };
    brokers.log.append([
      { type: 'BalanceRecord', ...balance, ...limits, ...progress },
      { type: 'BalanceMoveRecord', move, state: 'STARTED' },
    ]);
    expectAbout(await secondsToMove(brokers), 10);
  });
});

describe('a throttle', () => {
  test.each(['leader', 'follower'])('of the %s ignores replicas that are not listed', async (side) => {
    expect(await secondsToMove(await setUp(...listed(side, 1, '1:1,1:3,0:4')))).toBeLessThan(1);
  });

  test.each(['leader', 'follower'])('of the %s lets batches through that are larger than the rate', async (side) => {
    const brokers = await setUp(...listed(side, 2_000));
    brokers.controller.reassign(TOPIC.name, [1, 2, 3]);
    await brokers.time.advance(52_000);
    expect(logEnd(brokers, 3)).toBe(11);
  });

  test('is shared evenly by the followers of a leader', async () => {
    const brokers = await setUp(...listed('leader', 100_000));
    brokers.controller.reassign(TOPIC.name, [1, 2, 3, 4]);
    await brokers.time.advance(10_000);
    for (const id of [3, 4]) expectAbout(logEnd(brokers, id), 50);
  });

  test('never delays the ISR, whose bytes count, and warns when they leave nothing for the move', async () => {
    const brokers = await setUp(...listed('leader', 5_000));
    brokers.controller.reassign(TOPIC.name, [1, 2, 3]);
    for (let second = 0; second < 65; second += 1) {
      const produced = brokers.produce(1, BATCH);
      await brokers.time.advance(20);
      expect(produced.outcome?.error).toBe('NONE');
      await brokers.time.advance(980);
    }
    expect(logEnd(brokers, 3)).toBe(0);
    expect(JSON.stringify(brokers.broker(1).logger.lines)).toContain(STALLED);
  });

  test.each(['leader', 'follower'])('of 0 on the %s stops a move until it is raised', async (side) => {
    const brokers = await setUp(...listed(side, 0));
    brokers.controller.reassign(TOPIC.name, [1, 2, 3]);
    await brokers.time.advance(20_000);
    expect(logEnd(brokers, 3)).toBe(0);
    const name = `${side}.replication.throttled.rate`;
    brokers.log.append([{ type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name, value: '9000000' }]);
    expect(await secondsUntilInSync(brokers, [3])).toBeLessThan(2);
  });
});

test('the default rate does not slow the return of a replica to the ISR', async () => {
  const brokers = await setUp({ [DEFAULT_RATE]: '1' });
  brokers.network.block('host2', 'host1');
  brokers.changePartition({ isr: [1] });
  for (let batch = 0; batch < 300; batch += 1) await brokers.produced(1, BATCH, { acks: 1 });
  brokers.kill(2);
  brokers.network.healAll();
  await brokers.start(2);
  expect(await secondsUntilInSync(brokers, [2])).toBeLessThan(3);
  expect(logEnd(brokers, 2)).toBe(400);
});

test("the controller deletes a topic's rate when the reassignment completes or is cancelled, and not before", async () => {
  for (const end of ['complete', 'cancel']) {
    const brokers = await setUp({}, { [TOPIC_RATE]: '100000' });
    const isSet = () => brokers.log.image.config({ type: 'TOPIC', name: TOPIC.name }).has(TOPIC_RATE);
    brokers.controller.reassign(TOPIC.name, [1, 2, 3]);
    await brokers.time.advance(1000);
    expect(isSet()).toBe(true);
    if (end === 'cancel') brokers.controller.reassign(TOPIC.name, undefined);
    else await secondsUntilInSync(brokers, [3]);
    await brokers.time.advance(10);
    expect(isSet()).toBe(false);
  }
});
