import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { createTopic } from '../harness/cluster.ts';
import { expect, run as runCommand } from '../harness/process.ts';
import { expectTrace, outline, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title =
  'with tracing.consumer.fetch.enable, a Fetch that returns records is a trace without its long poll';
export const needs = ['kcat', 'jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 120_000;

const topic = 'orders';
const parkedMs = 3_000;
const options = { controllers: 1, brokers: 1, set: ['tracing.consumer.fetch.enable=true'] };

export const run = (note: Note, { startCluster }: CaseContext) =>
  withTracedCluster({ startCluster, ...options }, async ({ cluster, jaeger }) => {
    const { bootstrap } = cluster;
    await createTopic(bootstrap, topic, { partitions: 1, replicas: 1 });
    const consume = (...args: string[]) =>
      runCommand('kcat', ['-b', bootstrap, '-C', '-t', topic, '-o', 'beginning', ...args], { timeoutMs: 60_000 });
    await consume('-e'); // an empty fetch
    await Promise.all([
      consume('-c', '1', '-X', 'fetch.wait.max.ms=30000'),
      delay(parkedMs).then(() => produceLines(bootstrap, topic, (stdin) => stdin.end('record\n'))),
    ]);

    const search = {
      role: 'broker',
      operation: 'kafka Fetch',
      tags: { 'messaging.destination.name': topic },
    };
    const spans = await expectTrace(jaeger, search, ([root]) => ({
      'the partition': root!.tags['messaging.destination.partition.id'] === '0',
      'the fetch offset': root!.tags['messaging.kafka.offset'] === 0,
      'the size of the records': Number(root!.tags['milena.bytes']) > 0,
      'a duration without the long poll': root!.durationMs < parkedMs / 2,
    }));
    note(`\n${outline(spans)}`);
    const traces = await jaeger.find('broker', 'kafka Fetch');
    expect(traces.length === 1, `one Fetch returned records, but Jaeger has ${traces.length} traces`);
  });
