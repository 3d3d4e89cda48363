import { join } from 'node:path';
import type { Writable } from 'node:stream';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import { checkPartitionDirectory } from '../harness/clients/check-partition-directory.ts';
import { metadataOf, produceLines } from '../harness/clients/kcat.ts';
import { expect } from '../harness/process.ts';

export const title = 'kafka-dump-log reads segments and indexes, after SIGTERM and after kill -9 and a restart';
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'dumped';
const records = 20_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({
    controllers: 1,
    brokers: 1,
    set: ['log.segment.bytes=1048576', 'log.index.interval.bytes=4096'],
  });
  try {
    await createTopic(cluster.bootstrap, topic, { partitions: 1, replicas: 1 });
    const write = (stdin: Writable) => {
      for (let index = 0; index < records; index += 1) stdin.write(`${`${index}`.padEnd(200, '.')}\n`);
      stdin.end();
    };
    // Small batches, so that every segment has several index entries.
    await produceLines(cluster.bootstrap, topic, write, { batchRecords: 100 });
    const directory = join(cluster.data, 'broker-1', `${topic}-0`);
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      cluster.signal('broker', 1, signal);
      await cluster.exited('broker', 1, 10_000);
      if (signal === 'SIGKILL') {
        cluster.restart('broker', 1);
        await cluster.inEveryIsr(topic, 1, 30_000);
        await metadataOf(cluster.bootstrap, topic);
        await cluster.terminate('broker', 1, 10_000);
      }
      const { count, segments } = await checkPartitionDirectory(directory);
      expect(count === records, `${signal}: dump-log sees ${count} of ${records} records`);
      expect(segments > 2, `${signal}: only ${segments} segments`);
      note(`after ${signal}: ${count} records in ${segments} segments`);
      cluster.restart('broker', 1);
      await cluster.inEveryIsr(topic, 1, 30_000);
    }
  } finally {
    await cluster.stop();
  }
}
