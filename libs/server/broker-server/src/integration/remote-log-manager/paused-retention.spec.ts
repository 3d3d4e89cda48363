import { replicaOn, TOPIC } from '@milena/replica-manager/testing';
import { BackupFixture } from '../../testing/backup-fixture';

const SETTLE_MS = 30_000;

describe('retention after a restore', () => {
  it.each([{ 'retention.ms': '20000' }, { 'retention.bytes': '1' }])(
    'deletes nothing with %j until it is resumed',
    async (config) => {
      const source = await new BackupFixture().startWithTopic([1]);
      await source.writeSegments('a', 'b');
      await source.backUp(1);
      const cluster = await source.successor();
      await cluster.restore({ takeOver: true });
      cluster.setTopicConfig(config as Record<string, string>);
      await cluster.produced(1, ['c']);
      await cluster.time.advance(2 * SETTLE_MS);
      expect(await cluster.readable(1)).toEqual(['a', 'b', 'c']);
      expect(await cluster.time.resolve(cluster.manager(1).resumeRetention(true))).toEqual({
        ok: true,
        value: new Map([[TOPIC.name, 'retention.ms' in config ? 3 : 2]]),
      });
      await cluster.resumeRetention();
      await cluster.time.advance(SETTLE_MS);
      expect(cluster.topicKeys('log').filter((key) => source.topicKeys().includes(key))).toEqual([]);
    },
  );

  it('counts the expired records that follow an expired remote log', async () => {
    const source = await new BackupFixture().startWithTopic([1]);
    await source.writeSegments('a', 'b');
    await source.backUp(1);
    const cluster = await source.successor();
    await cluster.restore({ takeOver: true });
    cluster.setTopicConfig({ 'remote.log.copy.disable': 'true', 'retention.ms': '20000' });
    await cluster.time.advance(100);
    await cluster.writeSegments('c');
    await cluster.time.advance(SETTLE_MS);
    const expired = await cluster.time.resolve(cluster.manager(1).resumeRetention(true));
    expect(expired).toEqual({ ok: true, value: new Map([[TOPIC.name, 3]]) });
  });

  it('also spares a tiered topic that has uploaded nothing, and counts its expired records', async () => {
    const source = new BackupFixture();
    await source.start(1);
    await source.backUp(1);
    const cluster = await source.successor();
    await cluster.restore({ takeOver: true });
    const config = { 'remote.storage.enable': 'true', 'remote.log.copy.disable': 'true', 'retention.ms': '20000' };
    cluster.createTopic([1], {}, config);
    await cluster.time.advance(100);
    await cluster.writeSegments('a', 'b');
    await cluster.time.advance(2 * SETTLE_MS);
    expect(await cluster.readable(1)).toEqual(['a', 'b']);
    const expired = await cluster.time.resolve(cluster.manager(1).resumeRetention(true));
    expect(expired).toEqual({ ok: true, value: new Map([[TOPIC.name, 2]]) });
    await cluster.resumeRetention();
    await cluster.time.advance(SETTLE_MS);
    expect(replicaOn(cluster, 1).log.logStartOffset).toBe(2);
  });
});
