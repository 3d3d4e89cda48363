// A paused link with a mirror topic, a group's offset, an ACL and a quota; and a deleted link with a promoted topic.
import { deepStrictEqual, equal, match } from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { portOf } from '../../port-of.ts';
import { until } from '../../process.ts';
import { newDirectory, startStoredCluster, WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';
import { listAcls, listQuotas } from './settings.ts';

const POLICY_VIOLATION = 44;
/** The link retains its source's address, so that is a loopback address which no other program uses. */
const SOURCE_HOST = '127.83.0.1';
const RECORDS = ['0 a', '1 b'];

export async function write(stored: StoredCluster) {
  const options = { mode: 'kraft', capabilities: ['quorum', 'brokerModes'] } as const;
  const source = await startStoredCluster({ ...options, data: newDirectory(), startMs: stored.now() });
  const forwarder = createServer((socket) => {
    const upstream = connect(Number(source.bootstrap.split(':')[1]), '127.0.0.1');
    pipeline(socket, upstream, socket, () => {});
  }).unref();
  try {
    await once(forwarder.listen(0, SOURCE_HOST), 'listening');
    const sourcePort = portOf(forwarder);
    for (const topic of ['promoted', 'mirrored']) {
      await source.createTopic(topic);
      await source.produce(topic, ['a', 'b']);
    }
    await source.milena('group reset-offsets readers mirrored --to 1');
    await source.milena('acl allow carol READ topic mirrored');
    await source.milena('quota set --user carol consumer_byte_rate=3000');
    const create = `--source ${SOURCE_HOST}:${sourcePort} --replication-factor 1`;
    const untilMirrored = (topic: string) =>
      until(topic, WITHIN_MS, async () => (await stored.read(topic).catch(() => [])).length === RECORDS.length);
    await stored.milena(`mirror create ended ${create} --topics promoted`);
    await untilMirrored('promoted');
    await stored.milena('mirror promote ended --idle 1s');
    await stored.milena('mirror delete ended');
    await stored.milena(`mirror create paused ${create} --topics mirrored --acls --quotas`);
    await untilMirrored('mirrored');
    await until('the offset', WITHIN_MS, async () => (await stored.committed('readers', 'mirrored'))[0] === 1);
    for (const list of [listAcls, listQuotas])
      await until('the ACL and the quota', WITHIN_MS, async () => (await list(stored)).join().includes('carol'));
    await stored.milena('mirror pause paused');
    return { sourcePort };
  } finally {
    forwarder.close();
    await source.stop();
  }
}

/** Listens at the address of the link's source, and closes every connection. A paused link still reads end offsets. */
export async function prepare({ sourcePort }: Awaited<ReturnType<typeof write>>) {
  const server = createServer((socket) => socket.destroy()).unref();
  await once(server.listen(sourcePort, SOURCE_HOST), 'listening');
}

export async function check(stored: StoredCluster) {
  match(await stored.milena('mirror list'), /^paused .*paused/im);
  equal((await stored.committed('readers', 'mirrored'))[0], 1);
  for (const list of [await listAcls(stored), await listQuotas(stored)]) match(list.join(), /carol/);
  await stored.produce('mirrored', ['too early'], { error: POLICY_VIOLATION });
  await stored.milena('mirror failover paused');
  for (const topic of ['promoted', 'mirrored']) {
    await stored.produce(topic, ['c']);
    deepStrictEqual(await stored.read(topic), [...RECORDS, '2 c']);
  }
}
