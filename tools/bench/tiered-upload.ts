// A producer's latency on a tiered topic against that on a local topic of the same cluster, in turns, and the requests that
// the uploads to SeaweedFS cost. TIERED_UPLOAD_ROUNDS sets the number of rounds.
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../conformance/harness/case-context.ts';
import { monitorPage, valueOf } from '../conformance/harness/clients/metrics-page.ts';
import { startCluster, type Cluster } from '../conformance/harness/cluster.ts';
import { recordClient, type Prerequisite } from '../conformance/harness/prerequisites.ts';
import { expect, median, run as runCommand, until } from '../conformance/harness/process.ts';
import { startS3Store } from '../conformance/harness/tiered-storage/test-store.ts';
import { createTieredTopic, MIB } from '../conformance/harness/tiered-storage/tiered-topic.ts';
import type { ClientFigures } from './compare/loads.ts';
import { processSeconds } from './cpu/thread-times.ts';

export const title = "a producer's latency with and without uploads, and the requests per uploaded GB";
export const needs: Prerequisite[] = ['recordClient', 'seaweedfs'];

const ROUNDS = Number(process.env.TIERED_UPLOAD_ROUNDS ?? 3);
const RECORD_BYTES = 1_000;
const RECORDS_PER_SECOND = 10_000;
const ROUND_SECONDS = 12;
/** A leader in the steady state is this far behind, because it spreads its uploads. Each round begins with that backlog. */
const BACKLOG_SECONDS = 15;
const PARTITIONS = 3;
/** Each partition closes two or three segments in a round. */
const SEGMENT_BYTES = 16 * MIB;
/** The benchmark has the default intervals, which decide how many requests the broker makes apart from uploads. */
const SETTINGS = [
  'remote.log.manager.task.interval.ms=30000',
  'remote.log.delete.delay.ms=60000',
  'remote.log.backup.interval.ms=-1',
];
const OPERATIONS = ['put', 'get', 'list', 'delete'];

/** Returns the sum of a series over all brokers. */
async function total(cluster: Cluster, name: string, labels = {}) {
  const pages = await Promise.all(
    cluster.ids('broker').map((id) => monitorPage(cluster.monitor('broker', id), '/metrics')),
  );
  return pages.reduce((sum, { text }) => sum + (valueOf(text, name, labels) ?? 0), 0);
}

async function measureProduce(
  cluster: Cluster,
  topic: string,
  { count, settings }: { count: number; settings: string[] },
) {
  const all = ['acks=all', 'enable.idempotence=true', 'socket.nagle.disable=true', 'linger.ms=5', ...settings];
  const args = ['produce', cluster.bootstrap, topic, `${RECORD_BYTES}`, `${count}`, ...all];
  const figures: ClientFigures = JSON.parse((await runCommand(recordClient(), args, { timeoutMs: 120_000 })).stdout);
  expect(figures.records === count, `${figures.records} of ${count} records were acknowledged`);
  return figures;
}

const uploadedBytes = (cluster: Cluster) => total(cluster, 'kafka_server_brokertopicmetrics_remotecopybytes_total');

/** Produces at a fixed rate; a latency counts from the time at which the record was due. Then waits for the uploads. */
async function round(cluster: Cluster, topic: string) {
  await measureProduce(cluster, topic, { count: RECORDS_PER_SECOND * BACKLOG_SECONDS, settings: [] });
  const cpuSeconds = () =>
    cluster.ids('broker').reduce((sum, id) => sum + processSeconds(cluster.pid('broker', id)), 0);
  const uploadedBefore = await uploadedBytes(cluster);
  const cpuBefore = cpuSeconds();
  const count = RECORDS_PER_SECOND * ROUND_SECONDS;
  const { p50, p99 } = await measureProduce(cluster, topic, { count, settings: [`rate=${RECORDS_PER_SECOND}`] });
  const cpu = (cpuSeconds() - cpuBefore) / ((count * RECORD_BYTES) / 1e9);
  const uploadedShare = ((await uploadedBytes(cluster)) - uploadedBefore) / (count * RECORD_BYTES);
  const lag = () => total(cluster, 'kafka_server_brokertopicmetrics_remotecopylagbytes');
  await until('the end of the uploads', 90_000, async () => (await delay(1_000), (await lag()) === 0));
  return { p50: p50 / 1e3, p99: p99 / 1e3, cpu, uploadedShare };
}

async function measure(cluster: Cluster, print: Note) {
  // Both topics delete their segments at the same pace, so that the uploads are the only difference.
  const retained = 2 * SEGMENT_BYTES;
  const sides = {
    local: { 'remote.storage.enable': 'false', 'local.retention.bytes': -2, 'retention.bytes': retained },
    tiered: { 'local.retention.bytes': retained },
  };
  for (const [topic, configs] of Object.entries(sides))
    await createTieredTopic(cluster, topic, {
      partitions: PARTITIONS,
      configs: { 'segment.bytes': SEGMENT_BYTES, ...configs },
    });
  const results: Record<string, Awaited<ReturnType<typeof round>>[]> = { local: [], tiered: [] };
  // This round warms up, and does not count.
  await round(cluster, 'tiered');
  for (let index = 0; index < ROUNDS; index += 1)
    for (const [topic, rounds] of Object.entries(results)) rounds.push(await round(cluster, topic));
  const medianOf = (topic: string, figure: keyof Awaited<ReturnType<typeof round>>) =>
    median(results[topic]!.map((result) => result[figure]));
  for (const [topic, rounds] of Object.entries(results)) {
    const [p50, p99, cpu] = (['p50', 'p99', 'cpu'] as const).map((figure) => medianOf(topic, figure).toFixed(1));
    print(
      `${topic}: p50 ${p50} ms, p99 ${p99} ms (${rounds.map((each) => each.p99.toFixed(1)).join(', ')}), brokers' CPU ${cpu} s/GB`,
    );
  }
  const percent = Math.round(100 * (medianOf('tiered', 'p99') / medianOf('local', 'p99') - 1));
  print(`uploads change the p99 by ${percent} % (target: at most 50 %)`);
  const share = Math.round(100 * medianOf('tiered', 'uploadedShare'));
  print(`while the latency was measured, the brokers uploaded ${share} % as much as was produced`);
}

async function printRequests(cluster: Cluster, print: Note) {
  const gigabytes = (await uploadedBytes(cluster)) / 1e9;
  const perGigabyte = [];
  for (const operation of OPERATIONS) {
    const count = await total(cluster, 'milena_remote_store_requests_total', { operation, outcome: 'ok' });
    perGigabyte.push(`${Math.round(count / gigabytes)} ${operation.toUpperCase()}s`);
  }
  print(`per GB, with ${gigabytes.toFixed(2)} GB in segments of ${SEGMENT_BYTES / MIB} MiB: ${perGigabyte.join(', ')}`);
}

export async function run(print: Note) {
  const store = await startS3Store({ isProxied: false });
  try {
    const cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 3, set: SETTINGS }));
    try {
      await measure(cluster, print);
      await printRequests(cluster, print);
    } finally {
      await cluster.stop();
    }
  } finally {
    await store.stop();
  }
}
