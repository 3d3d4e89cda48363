// A paused link with a mirror topic, a group's offset, an ACL and a quota; and a deleted link with a promoted topic.
import { deepStrictEqual, equal, match } from 'node:assert/strict';
import { until } from '../../process.ts';
import { newDirectory, startStoredCluster, WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const POLICY_VIOLATION = 44;
const RECORDS = ['0 a', '1 b'];

export async function write(stored: StoredCluster) {
  const set = ['default.replication.factor=1', 'offsets.topic.replication.factor=1'];
  const nodes = { brokers: 1, shims: 0, registries: 0 };
  const source = await startStoredCluster({ ...nodes, data: newDirectory(), startMs: stored.now(), set });
  try {
    for (const topic of ['promoted', 'mirrored']) {
      await source.createTopic(topic);
      await source.produce(topic, ['a', 'b']);
    }
    await source.milena('group reset-offsets readers mirrored --to 1');
    await source.milena('acl allow carol READ topic mirrored');
    await source.milena('quota set --user carol consumer_byte_rate=3000');
    const create = `--source ${source.cluster.bootstrap} --replication-factor 2`;
    const untilMirrored = (topic: string) =>
      until(topic, WITHIN_MS, async () => (await stored.read(topic).catch(() => [])).length === RECORDS.length);
    await stored.milena(`mirror create ended ${create} --topics promoted`);
    await untilMirrored('promoted');
    await stored.milena('mirror promote ended --idle 1s');
    await stored.milena('mirror delete ended');
    await stored.milena(`mirror create paused ${create} --topics mirrored --acls --quotas`);
    await untilMirrored('mirrored');
    await until('the offset', WITHIN_MS, async () => (await stored.committed('readers', 'mirrored'))[0] === 1);
    for (const list of ['acl list', 'quota list'])
      await until(list, WITHIN_MS, async () => (await stored.milena(list)).includes('carol'));
    // Whatever has the source's port when the archive is read is not the source.
    await stored.milena('mirror pause paused');
  } finally {
    await source.stop();
  }
}

export async function check(stored: StoredCluster) {
  match(await stored.milena('mirror list'), /^paused .*paused/im);
  equal((await stored.committed('readers', 'mirrored'))[0], 1);
  for (const list of ['acl list', 'quota list']) match(await stored.milena(list), /carol/);
  await stored.produce('mirrored', ['too early'], { error: POLICY_VIOLATION });
  await stored.milena('mirror failover paused');
  for (const topic of ['promoted', 'mirrored']) {
    await stored.produce(topic, ['c']);
    deepStrictEqual(await stored.read(topic), [...RECORDS, '2 c']);
  }
}
