import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produce } from '../harness/clients/kcat.ts';
import { createTopic } from '../harness/cluster.ts';
import { watchPeakMemory } from '../harness/footprint.ts';
import { expect, run as runCommand } from '../harness/process.ts';

export const title = 'a record of 90 MB costs its leader and its followers at most twice its size, also with consumers';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'large';
const RECORD_BYTES = 90_000_000;
const RECORDS = 2;
const CONSUMERS = 3;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 3 });
  const { bootstrap } = cluster;
  const settings = ['acks=all', 'message.max.bytes=100000000'];
  async function consume() {
    const flags = ['-o', '1', '-c', `${RECORDS}`, '-q', '-f', '%S\n', '-X', 'check.crcs=true'];
    const { stdout } = await runCommand('kcat', ['-b', bootstrap, '-C', '-t', topic, ...flags], { timeoutMs: 90_000 });
    expect(stdout === `${RECORD_BYTES}\n`.repeat(RECORDS), `a consumer got records of these sizes: ${stdout}`);
  }
  try {
    const configs = ['max.message.bytes=100000000', 'min.insync.replicas=3'];
    await createTopic(bootstrap, topic, { partitions: 1, replicas: 3, configs });
    await produce(bootstrap, topic, 'small\n', { settings });
    // kcat sends a file as one record.
    const file = join(cluster.data, 'value');
    writeFileSync(file, Buffer.alloc(RECORD_BYTES, 'a large record'));
    const brokers = cluster.ids('broker').map((id) => ({ id, grownMib: watchPeakMemory(cluster.pid('broker', id)) }));
    // The second record shows memory that the first has left behind.
    for (let count = 0; count < RECORDS; count += 1)
      await produce(bootstrap, topic, undefined, { settings, flags: [file], timeoutMs: 90_000 });
    await Promise.all(Array.from({ length: CONSUMERS }, consume));
    const peaks = brokers.map(({ id, grownMib }) => ({ id, mib: Math.round(grownMib()) }));
    const report = peaks.map(({ id, mib }) => `broker ${id} by ${mib} MiB`).join(', ');
    note(`the peak memory grew: ${report}`);
    const isWithin = peaks.every(({ mib }) => mib * 2 ** 20 <= 2 * RECORD_BYTES);
    expect(isWithin, `a peak grew by more than twice the record's size: ${report}`);
  } finally {
    await cluster.stop();
  }
}
