import { OFFSETS_TOPIC, SHARE_STATE_TOPIC, TRANSACTION_TOPIC } from '@milena/metadata';
import { BrokerFixture } from '../testing/broker-fixture';

const NOT_AVAILABLE = { ok: false, error: { code: 'COORDINATOR_NOT_AVAILABLE' } };
const LOWERED = 'created internal topic with a lower replication factor than the default';

describe.each([
  [OFFSETS_TOPIC, 'groups', 'offsets.topic', 'min.insync.replicas'],
  [TRANSACTION_TOPIC, 'transactions', 'transaction.state.log', 'transaction.state.log.min.isr'],
  [SHARE_STATE_TOPIC, 'shareStates', 'share.coordinator.state.topic', 'share.coordinator.state.topic.min.isr'],
] as const)('the replication factor of %s', (topic, coordinators, prefix, minIsrKey) => {
  const key = `${prefix}.replication.factor`;

  async function cluster(ids: readonly number[], config: Record<string, string> = {}) {
    const fixture = new BrokerFixture({ config: { [`${prefix}.num.partitions`]: '1', ...config } });
    await fixture.start(...ids);
    const { server, logger } = fixture.broker(1);
    const { groups, transactions, shares } = server.context;
    return {
      fixture,
      findCoordinator: () =>
        fixture.time.resolve({ groups, transactions, shareStates: shares.states }[coordinators].locate('key'), 60_000),
      replicas: () => fixture.log.image.topicByName(topic)?.partition(0)?.replicas.length,
      warnings: () => logger.lines.filter(({ message }) => message === LOWERED),
    };
  }

  test('is never lower than the configured one: no coordinator until enough brokers are registered', async () => {
    const { fixture, findCoordinator, replicas, warnings } = await cluster([1], { [key]: '3' });
    expect(await findCoordinator()).toMatchObject(NOT_AVAILABLE);
    expect(replicas()).toBeUndefined();
    await fixture.start(2, 3);
    expect((await findCoordinator()).ok).toBe(true);
    expect([replicas(), warnings()]).toEqual([3, []]);
  });

  test('is lowered from its default to the number of brokers, with a warning', async () => {
    const { findCoordinator, replicas, warnings } = await cluster([1]);
    expect((await findCoordinator()).ok).toBe(true);
    expect(replicas()).toBe(1);
    expect(warnings()).toMatchObject([{ level: 'warn', facts: { topic, key, replicationFactor: 1 } }]);
  });

  test('is not lowered because registered brokers are down', async () => {
    const { fixture, findCoordinator, replicas, warnings } = await cluster([1, 2, 3]);
    for (const id of [2, 3]) {
      fixture.kill(id);
      fixture.controller.fence(id);
    }
    await fixture.time.advance(100);
    expect((await findCoordinator()).ok).toBe(true);
    expect([replicas(), warnings()]).toEqual([3, []]);
  });

  test('is not lowered below a configured minimum ISR', async () => {
    const { fixture, findCoordinator, replicas } = await cluster([1], { [minIsrKey]: '2' });
    expect(await findCoordinator()).toMatchObject(NOT_AVAILABLE);
    await fixture.start(2);
    expect((await findCoordinator()).ok).toBe(true);
    expect(replicas()).toBe(2);
  });
});
