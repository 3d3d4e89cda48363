import { readdirSync } from 'node:fs';
import type { Note } from '../harness/case-context.ts';
import { createRecords } from '../harness/clients/every-partition.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect } from '../harness/process.ts';

export const title = 'a node limited to 1,024 open files serves 3,000 partitions, also after kill -9';
export const needs = ['kcat'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topics = 6;
const partitionsPerTopic = 500;
const descriptors = 1024;

export async function run(note: Note) {
  const limited = ['sh', '-c', `ulimit -n ${descriptors} && exec "$@"`, 'sh'];
  const cluster = await startCombinedNodes({ count: 1, startedBy: limited });
  const open = () => readdirSync(`/proc/${cluster.pid('broker', 1)}/fd`).length;
  try {
    const records = await createRecords(cluster.bootstrap, { topics, partitionsPerTopic });
    await records.writeOneEach();
    await records.writeOneEach();
    expect((await records.read()) === 2 * topics * partitionsPerTopic, 'not every record is read');
    note(`${topics * partitionsPerTopic} partitions with ${open()} descriptors`);
    await cluster.kill9('broker', 1);
    const started = performance.now();
    cluster.restart('broker', 1);
    await cluster.seesBrokers(1, 120_000);
    note(`starts again in ${Math.round(performance.now() - started)} ms`);
    await records.writeOneEach();
    expect((await records.read()) === 3 * topics * partitionsPerTopic, 'not every record is read after the kill');
    expect(open() < descriptors, 'the limit is used up');
  } finally {
    await cluster.stop();
  }
}
