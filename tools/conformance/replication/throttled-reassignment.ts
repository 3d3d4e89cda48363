import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { partitionsOf, produceLines } from '../harness/clients/kcat.ts';
import { monitorPage, valueOf } from '../harness/clients/metrics-page.ts';
import { expect, until } from '../harness/process.ts';
import { fetchFrom } from '../harness/secured/client-security.ts';

export const title =
  '30 MB at a throttle of 2 MB/s take 12 to 20 s, set by kafka-reassign-partitions, by milena and by the admin API';
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 400_000;

const topic = 'throttled';
const partitions = [0, 1, 2];
const records = 30_000;
const recordBytes = 1_000;
const rate = 2_000_000;

/** Starts a move of all partitions to `target`, and returns the seconds from its first byte to its last. */
async function timedMove(cluster: Cluster, target: number, start: () => Promise<unknown>) {
  const received = async () => {
    await delay(100);
    const { text } = await monitorPage(cluster.monitor('broker', target), '/metrics');
    return valueOf(text, 'kafka_server_brokertopicmetrics_replicationbytesin_total') ?? 0;
  };
  const before = await received();
  const timeOf = async (bytes: number) => {
    await until(`${bytes} bytes on broker ${target}`, 90_000, async () => (await received()) - before >= bytes);
    return performance.now();
  };
  const measure = async () => {
    const firstMs = await timeOf(1);
    return ((await timeOf(records * recordBytes)) - firstMs) / 1000;
  };
  const [seconds] = await Promise.all([measure(), start()]);
  await until('the reassignment to complete', 30_000, async () => {
    return (await partitionsOf(cluster.bootstrap, topic)).every(
      ({ replicas }) => replicas.length === 1 && replicas[0]!.id === target,
    );
  });
  expect(seconds >= 12 && seconds <= 20, `the move to broker ${target} took ${seconds.toFixed(1)} s`);
  return seconds.toFixed(1);
}

async function withKafkaTool(cluster: Cluster, target: number) {
  const file = join(cluster.data, 'plan.json');
  const plan = partitions.map((partition) => ({ topic, partition, replicas: [target] }));
  writeFileSync(file, JSON.stringify({ version: 1, partitions: plan }));
  const tool = (...args: string[]) =>
    kafkaTool('kafka-reassign-partitions', cluster.bootstrap, '--reassignment-json-file', file, ...args);
  const seconds = await timedMove(cluster, target, () => tool('--execute', '--throttle', `${rate}`));
  const verified = await tool('--verify');
  expect(verified.includes('Clearing broker-level throttles'), `verify printed:\n${verified}`);
  return seconds;
}

async function callGateway(cluster: Cluster, target: number) {
  const address = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP');
  const placements = partitions.map((index) => ({ partitionIndex: index, replicaIds: [target] }));
  const response = await fetchFrom(address, '/milena.admin.v1.TopicService/ReassignPartitions', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: `topics/${topic}`, placements, throttleBytesPerSecond: rate }),
  });
  expect(response.ok, `ReassignPartitions returned ${await response.text()}`);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1, set: ['min.insync.replicas=1'] });
  const milena = (...args: string[]) => milenaJson(...args, '--bootstrap-server', cluster.bootstrap);
  const reassign = (target: number, ...args: string[]) =>
    milena('topic', 'reassign', topic, ...partitions.map((partition) => `${partition}=${target}`), ...args);
  const expectNoThrottle = () =>
    until('the throttle to be deleted', 15_000, async () => {
      return !JSON.stringify(await milena('config', 'get', 'topic', topic)).includes('"reassignment.throttled.rate"');
    });
  try {
    const [first, second] = cluster.ids('broker');
    await milena('topic', 'create', topic, '--partitions', '3', '--replication-factor', '1');
    await reassign(first!, '--wait');
    await produceLines(cluster.bootstrap, topic, `${'x'.repeat(recordBytes)}\n`.repeat(records));
    note(`kafka-reassign-partitions: ${await withKafkaTool(cluster, second!)} s`);
    note(`milena: ${await timedMove(cluster, first!, () => reassign(first!, '--throttle', `${rate}`))} s`);
    await expectNoThrottle();
    note(`admin API: ${await timedMove(cluster, second!, () => callGateway(cluster, second!))} s`);
    await expectNoThrottle();
  } finally {
    await cluster.stop();
  }
}
