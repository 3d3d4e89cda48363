import { setTimeout as pause } from 'node:timers/promises';
import type { CaseContext, Note } from '../harness/case-context.ts';
import { partitionsOf, produceLines, readAll } from '../harness/clients/kcat.ts';
import { createTopic } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'after kill -9 of all brokers, a consumer reaches the end only with every acknowledged record';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const gateClusterKinds = ['quorum'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'restarted';
const partitions = 6;
const records = 100_000;
/** Time for which the consumer sees only leaders that cannot advance their high watermark. */
const aloneMs = 3_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  // Without a checkpoint, every replica restarts with a high watermark of 0.
  const set = ['broker.session.timeout.ms=3000', 'replica.high.watermark.checkpoint.interval.ms=600000'];
  const cluster = await startCluster({ set });
  try {
    const configs = ['min.insync.replicas=2', 'unclean.leader.election.enable=true'];
    await createTopic(cluster.bootstrap, topic, { partitions, replicas: 3, configs });
    const lines = Array.from({ length: records }, (_, index) => `${index}:${index}\n`).join('');
    await produceLines(cluster.bootstrap, topic, lines, { isKeyed: true });
    const [first, second] = cluster.ids('broker');
    for (const id of cluster.ids('broker')) cluster.signal('broker', id, 'SIGKILL');
    for (const id of cluster.ids('broker')) await cluster.exited('broker', id, 5_000);
    cluster.restart('broker', first!);
    await cluster.isReady('broker', first!, 60_000);
    await until(`broker ${first} leads every partition`, 60_000, async () => {
      const found = await partitionsOf(cluster.bootstrap, topic).catch(() => []);
      return found.length === partitions && found.every(({ leader }) => leader === first);
    });
    const [rows] = await Promise.all([
      readAll(cluster.bootstrap, topic, { timeoutMs: 90_000 }),
      pause(aloneMs).then(() => cluster.restart('broker', second!)),
    ]);
    const distinct = new Set(rows.map(([, , value]) => value)).size;
    expect(distinct === records, `the consumer reached the end with ${distinct} of ${records} records`);
    note(`${distinct} records before the end of ${partitions} partitions`);
  } finally {
    await cluster.stop();
  }
}
