import { incrementalAlterConfigsRpc } from '@milena/cluster-protocol';
import { createActiveControllerChannel } from '@milena/controller-client';
import { silentLogger, type Channel, type Connector } from '@milena/platform';
import { createSeededRandom } from '@milena/platform/testing';
import { MigrationFixture } from './testing/migration-fixture';

const RESOURCE = { type: 'TOPIC', name: 'old' } as const;

/** Sets `retention.ms` as a broker in ZooKeeper mode does for a client. `attempts` can deliver each attempt again. */
function adminOf({ brokers }: MigrationFixture, brokerId: number) {
  const { process, node } = brokers.broker(brokerId);
  const { time } = brokers;
  const attempts: (() => ReturnType<Channel['unary']>)[] = [];
  let isDelaying = false;
  const connector: Connector = {
    connect(...target) {
      const channel = process.connector.connect(...target);
      const unary = channel.unary.bind(channel);
      channel.unary = (method, request, options) => {
        if (!isDelaying) return unary(method, request, options);
        attempts.push(() =>
          process.connector.connect(...target).unary(method, request, { ...options, timeoutMs: 5_000 }),
        );
        return Promise.resolve({ ok: false, error: { reason: 'reset', message: 'delayed' } });
      };
      return channel;
    },
  };
  const channel = createActiveControllerChannel({
    platform: { clock: time.clock, timers: time.timers, random: createSeededRandom(brokerId), logger: silentLogger },
    connector,
    metadataLog: node.metadataLog,
    bootstrap: brokers.quorum ?? [],
  });
  async function setRetention(value: string, { isDelayed = false } = {}): Promise<boolean> {
    isDelaying = isDelayed;
    const resources = [{ resource: RESOURCE, changes: [{ name: 'retention.ms', operation: 'SET', value }] }] as const;
    const request = { principal: 'User:alice', timeoutMs: 1_000, validateOnly: false, resources };
    const { method, encodeRequest } = incrementalAlterConfigsRpc;
    return (await time.resolve(channel.unary(method, encodeRequest(request), 1_000), 2_000)).ok;
  }
  return { setRetention, attempts };
}

it.each([
  ['a broker', () => MigrationFixture.started()],
  ['the quorum of a migration', () => MigrationFixture.hybrid()],
])('a delayed request of a broker in ZooKeeper mode undoes no later one if %s is the controller', async (_, start) => {
  const fixture = await start();
  await fixture.pass(2_000);
  const first = adminOf(fixture, 1);
  const second = adminOf(fixture, 2);
  expect(await first.setRetention('1000', { isDelayed: true })).toBe(false);
  expect(await second.setRetention('5000')).toBe(true);
  expect(await second.setRetention('-1')).toBe(true);
  const outcomes = await fixture.brokers.time.resolve(Promise.all(first.attempts.map((deliver) => deliver())));
  expect(outcomes.filter(({ ok }) => ok)).toEqual([]);
  expect(outcomes).toContainEqual(expect.objectContaining({ error: expect.objectContaining({ status: 'ABORTED' }) }));
  expect(await first.setRetention('1000')).toBe(true);
  expect(fixture.brokers.fatal).toEqual([]);
});
