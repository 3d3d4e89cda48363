import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { caseSeed } from '../harness/case-random.ts';
import { createTopic } from '../harness/cluster.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { produceMutated } from '../harness/clients/mutated-batches.ts';
import { expect, run as runCommand } from '../harness/process.ts';

export const title =
  'corrupt batches in every codec: kcat, kafkajs and the Java consumer can read past whatever the broker accepts';
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'corrupt';
const batches = 5000;

/** How each client reads `count` records from the beginning; the offsets as it prints them. */
const readers = {
  kcat: async (bootstrap: string, count: number) => {
    const args = ['-b', bootstrap, '-C', '-t', topic, '-o', 'beginning', '-c', `${count}`, '-q', '-f', '%o\n'];
    return (await runCommand('kcat', [...args, '-X', 'check.crcs=true'], { timeoutMs: 60_000 })).stdout;
  },
  kafkajs: async (bootstrap: string, count: number) => {
    const reader = join(import.meta.dirname, '..', 'harness', 'clients', 'kafkajs-reader.ts');
    return (await runCommand(process.execPath, [reader, bootstrap, topic, `${count}`], { timeoutMs: 60_000 })).stdout;
  },
  java: (bootstrap: string, count: number) => {
    const printed = ['--property', 'print.offset=true', '--property', 'print.value=false'];
    const until = ['--max-messages', `${count}`, '--timeout-ms', '30000'];
    return kafkaTool('kafka-console-consumer', bootstrap, '--topic', topic, '--from-beginning', ...until, ...printed);
  },
};

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1 });
  try {
    const { bootstrap } = cluster;
    await createTopic(bootstrap, topic, { partitions: 1, replicas: 1 });
    const seed = caseSeed;
    const accepted = await produceMutated({ bootstrap, topic, batches, seed });
    note(`seed ${seed}: ${accepted.batches} of ${batches} batches accepted, with ${accepted.records} records`);
    expect(accepted.batches > batches / 20 && accepted.batches < batches, 'the changes prove nothing');
    await produceLines(bootstrap, topic, (stdin) => stdin.end('the end\n'));
    const expected = Array.from({ length: accepted.records + 1 }, (_, offset) => offset);
    for (const [client, read] of Object.entries(readers)) {
      const offsets = (await read(bootstrap, expected.length)).match(/\d+/g)?.map(Number) ?? [];
      const wrong = expected.findIndex((offset) => offsets[offset] !== offset);
      expect(wrong === -1, `seed ${seed}: ${client} reads ${offsets[wrong]} at ${wrong} of ${expected.length}`);
      note(`${client} reads all ${offsets.length}`);
    }
  } finally {
    await cluster.stop();
  }
}
