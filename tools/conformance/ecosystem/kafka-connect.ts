import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { startWorker } from '../harness/clients/connect.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { expect, until, withDetails } from '../harness/process.ts';

type Worker = Awaited<ReturnType<typeof startWorker>>;

export const title =
  'Kafka Connect in distributed mode copies a file through a topic into another while a worker and a broker are killed';
export const needs = ['kcat', 'connect'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 600_000;

const topic = 'lines';
const linesPerRound = 500;
const copiedWithinMs = 60_000;
const connector = (kind: string, more: Record<string, string>) => ({
  'connector.class': `org.apache.kafka.connect.file.FileStream${kind}Connector`,
  'tasks.max': '1',
  ...more,
});

const linesOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []);

async function copyLines(cluster: Cluster, workers: Worker[], { input, output }: { input: string; output: string }) {
  const written: string[] = [];
  const append = () => {
    const lines = Array.from({ length: linesPerRound }, (_, index) => `line ${written.length + index}`);
    written.push(...lines);
    appendFileSync(input, `${lines.join('\n')}\n`);
  };
  const isCopied = () =>
    until(`${written.length} lines to be copied`, copiedWithinMs, () => {
      const copied = new Set(linesOf(output));
      return written.every((line) => copied.has(line));
    });
  append();
  await isCopied();
  const victim = cluster.ids('broker')[0]!;
  await cluster.kill9('broker', victim);
  append();
  await isCopied();
  cluster.restart('broker', victim);
  await workers[0]!.kill();
  append();
  await isCopied();
  return written;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, set: ['broker.session.timeout.ms=3000'] });
  const { bootstrap, data } = cluster;
  const workers: Worker[] = [];
  const input = join(data, 'input.txt');
  const output = join(data, 'output.txt');
  try {
    for (const name of ['first', 'second']) workers.push(await startWorker({ bootstrap, directory: data, name }));
    await Promise.all(workers.map((worker) => worker.isReady()));
    writeFileSync(input, '');
    await createTopic(bootstrap, topic, { partitions: 1, replicas: 3 });
    const worker = workers[1]!;
    await worker.request('/connectors/source/config', 'PUT', connector('Source', { file: input, topic }));
    await worker.isRunning('source');
    await worker.request('/connectors/sink/config', 'PUT', connector('Sink', { file: output, topics: topic }));
    await worker.isRunning('sink');
    const written = await copyLines(cluster, workers, { input, output });
    const found = (await readAll(bootstrap, topic)).map(([, , value]) => value);
    expect(`${found.sort()}` === `${[...written].sort()}`, `${found.length} records for ${written.length} lines`);
    for (const name of ['source', 'sink']) await worker.request(`/connectors/${name}`, 'DELETE');
    note(`${written.length} lines stand once in the topic, and all in the other file`);
  } catch (error) {
    throw withDetails(error, workers.map((worker) => worker.output()).join('\n'));
  } finally {
    for (const worker of workers) await worker.kill();
    await cluster.stop();
  }
}
