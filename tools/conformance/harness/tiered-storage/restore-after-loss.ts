// Deletes all disks of a cluster, and restores it from its bucket into a new cluster that takes the objects over.
import { deepStrictEqual, equal, match } from 'node:assert/strict';
import { performance } from 'node:perf_hooks';
import type { StartCluster, Note } from '../case-context.ts';
import { kafkaTool } from '../clients/kafka-tools.ts';
import type { Cluster, ClusterOptions } from '../cluster.ts';
import { expect } from '../process.ts';
import { administer, backUp, populateAndBackUp, restore, restoredEnds } from './restore.ts';
import type { S3Store } from './test-store.ts';

interface Loss {
  startCluster: StartCluster;
  store: S3Store;
  options: ClusterOptions;
  source: Cluster;
  topic: string;
  verify: (bootstrap: string, endOffsets: readonly number[]) => Promise<void>;
}

/** The offset after the last uploaded record of each partition, according to Kafka's tool. */
async function remoteEnds(cluster: Cluster, topic: string) {
  const lines = await kafkaTool('kafka-get-offsets', cluster.bootstrap, '--topic', topic, '--time', 'latest-tiered');
  return [...lines.matchAll(/:\d+:(\d+)$/gm)].map(([, offset]) => Number(offset) + 1);
}

/**
 * `options` are those with which `source` was started. `verify(bootstrap, endOffsets)` checks the records of `topic`.
 */
export async function restoreAfterLoss(note: Note, { startCluster, store, options, source, topic, verify }: Loss) {
  const verifyRestored = await populateAndBackUp(source, topic);
  const uploaded = await remoteEnds(source, topic);
  for (const { role, id } of source.ready.processes) await source.kill9(role, id);
  await source.stop();

  const segmentReads: string[] = [];
  store.proxy.fault = ({ operation, path }) => {
    if (operation === 'get' && /\.log(\?|$)/.test(path)) segmentReads.push(path);
    return undefined;
  };
  const restoring = [`remote.log.restore.url=${store.url()}`, `remote.log.storage.s3.endpoint=${store.proxy.endpoint}`];
  const cluster = await startCluster({ ...options, set: [...options.set!, ...restoring] });
  try {
    const before = await store.objects();
    deepStrictEqual(restoredEnds(await restore(cluster, '--dry-run'), topic), uploaded);
    match((await administer(cluster, ['restore'], { anyExit: true })).stderr, /needs --take-over/);
    deepStrictEqual(await store.objects(), before);

    const startMs = performance.now();
    const report = await restore(cluster, '--take-over');
    const restoredMs = performance.now() - startMs;
    deepStrictEqual(restoredEnds(report, topic), uploaded);
    for (const id of cluster.ids('broker')) await cluster.inEveryIsr(topic, id, 60_000);
    equal(segmentReads.length, 0, `the restore has downloaded ${segmentReads[0]}`);
    note(`restored ${uploaded.reduce((sum, end) => sum + end)} offsets in ${Math.round(restoredMs)} ms`);

    await verify(cluster.bootstrap, uploaded);
    expect(segmentReads.length > 0, 'the proxy has not seen the reads of the consumers');
    await verifyRestored(cluster, report, uploaded[0]!);
    await backUp(cluster);
  } finally {
    await cluster.stop();
  }
}
