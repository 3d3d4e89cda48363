import { BrokerStartFailure } from '@milena/broker-lifecycle';
import { replicaOn } from '@milena/replica-manager/testing';
import { STORE_URL, TASK_INTERVAL_MS, TieredFixture } from '../../testing/tiered-fixture';

const OWNER_URL = `${STORE_URL}/owner.json`;
const FOREIGN = Buffer.from(JSON.stringify({ storageId: 'another', clusterId: 'other-cluster' }));
const stateOf = (tiered: TieredFixture, id = 1): string => tiered.manager(id).storeStatus().state;

describe('the owner of the object store', () => {
  it('is the storage id that racing first brokers agree on', async () => {
    const tiered = new TieredFixture();
    tiered.objectService.inject({ latencyMs: 200 });
    await tiered.start(1, 2, 3);
    await tiered.time.advance(5_000);
    expect([1, 2, 3].map((id) => stateOf(tiered, id))).toEqual(['available', 'available', 'available']);
    const owner = JSON.parse(String(tiered.objectService.objects.get(OWNER_URL))) as { storageId: string };
    expect(owner.storageId).toBe(tiered.log.image.remoteStorage?.storageId);
  });

  it('fails the start of a broker of another cluster, even if that cluster wins only while the broker starts', async () => {
    const tiered = new TieredFixture();
    tiered.objectService.inject({ operation: 'put', latencyMs: 200 });
    const { started } = await tiered.launch(1);
    await tiered.time.runUntil(() => tiered.objectService.requests.put === 1);
    tiered.objectService.objects.set(OWNER_URL, FOREIGN);
    const failure: unknown = await tiered.time.resolve(started.catch((error: unknown) => error));
    expect(failure).toBeInstanceOf(BrokerStartFailure);
    expect(String(failure)).toContain(`${STORE_URL} belongs to another cluster (cluster id other-cluster`);
    expect(tiered.objectService.objects.get(OWNER_URL)).toBe(FOREIGN);
  });

  it.each(['hang', 'denied'] as const)(
    'does not delay the start for long if requests %s, and is verified before any write',
    async (fault) => {
      const tiered = new TieredFixture();
      tiered.objectService.inject({ operation: 'get', fault });
      await tiered.startWithTopic([1]);
      expect(tiered.time.nowMs()).toBeLessThan(10_000);
      await tiered.writeSegments('a');
      await tiered.time.advance(3 * TASK_INTERVAL_MS);
      expect(tiered.objectService.requests.put).toBe(0);
      expect(tiered.status?.reason).toBe(fault === 'hang' ? 'store-unreachable' : 'store-denied');
      tiered.objectService.clearFaults();
      await tiered.time.advance(30_000);
      expect(tiered.remoteLog?.endOffset).toBe(1);
    },
  );

  it.each([
    ['foreign-owner', FOREIGN],
    ['owner-missing', undefined],
  ] as const)(
    'stops uploads and all deletions in the state %s, until the object is restored',
    async (state, content) => {
      const tiered = await new TieredFixture().startWithTopic([1]);
      await tiered.writeSegments('a', 'b');
      await tiered.time.runUntil(() => tiered.remoteLog?.endOffset === 2);
      const { objects } = tiered.objectService;
      const own = objects.get(OWNER_URL) ?? Buffer.alloc(0);
      if (content === undefined) objects.delete(OWNER_URL);
      else objects.set(OWNER_URL, content);
      await tiered.time.advance(TASK_INTERVAL_MS + 10);
      const before = tiered.objectService.keys(STORE_URL);
      tiered.setTopicConfig({ 'local.retention.ms': '1' });
      await tiered.writeSegments('c');
      await tiered.time.advance(10_000);
      expect([stateOf(tiered), tiered.status?.reason]).toEqual([state, state]);
      expect([tiered.objectService.keys(STORE_URL), replicaOn(tiered, 1).log.localLogStartOffset]).toEqual([before, 0]);
      objects.set(OWNER_URL, own);
      await tiered.time.advance(10_000);
      expect(replicaOn(tiered, 1).log.localLogStartOffset).toBe(3);
    },
  );

  it('may be foreign for a restore, until one broker takes the store over for all', async () => {
    const tiered = new TieredFixture({ config: { 'remote.log.restore.url': STORE_URL } });
    tiered.objectService.objects.set(OWNER_URL, FOREIGN);
    await tiered.start(1, 2);
    expect([stateOf(tiered), tiered.objectService.requests.put]).toEqual(['awaiting-restore', 0]);
    expect((await tiered.time.resolve(tiered.manager(1).ownership.takeOverOwner())).ok).toBe(true);
    await tiered.time.advance(TASK_INTERVAL_MS + 10);
    expect([stateOf(tiered, 1), stateOf(tiered, 2)]).toEqual(['available', 'available']);
  });
});
