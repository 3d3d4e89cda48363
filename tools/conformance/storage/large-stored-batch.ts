import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { produce } from '../harness/clients/kcat.ts';
import { createTopic } from '../harness/cluster.ts';
import { until } from '../harness/process.ts';

export const title = 'the log cleaner compacts a gzip batch of 70 MB after max.message.bytes was lowered';
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'large';

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, set: ['log.cleaner.backoff.ms=200'] });
  const { bootstrap } = cluster;
  const produceFromFile = (value: string) => {
    // kcat sends a file as one record. It takes minutes to split a line of this size from stdin.
    const file = join(cluster.data, 'value');
    writeFileSync(file, value);
    const flags = ['-k', 'key', '-z', 'gzip', file];
    return produce(bootstrap, topic, undefined, { settings: ['message.max.bytes=100000000'], flags });
  };
  try {
    const configs = ['cleanup.policy=compact', 'max.message.bytes=100000000', 'segment.ms=100'];
    await createTopic(bootstrap, topic, { partitions: 1, configs });
    await produceFromFile('x'.repeat(70_000_000));
    const lower = ['--alter', '--topic', topic, '--add-config', 'max.message.bytes=1000,min.cleanable.dirty.ratio=0'];
    await kafkaTool('kafka-configs', bootstrap, ...lower);
    const directory = join(cluster.data, 'broker-1', `${topic}-0`);
    const sizeOf = (name: string) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? Infinity;
    await until('the large batch to be compacted', 60_000, async () => {
      await produceFromFile('small');
      return readdirSync(directory).every((name) => !name.endsWith('.log') || sizeOf(name) < 20_000);
    });
  } finally {
    await cluster.stop();
  }
}
