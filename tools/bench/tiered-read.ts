// One consumer of remote records against a plain download of the same objects from the same SeaweedFS, in turns.
// TIERED_READ_MB sets the size of the topic, which must be several times `remote.log.cache.bytes`.
import { performance } from 'node:perf_hooks';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { GetObjectCommand } from '@aws-sdk/client-s3';
import type { Note } from '../conformance/harness/case-context.ts';
import { startCluster, type Cluster } from '../conformance/harness/cluster.ts';
import { recordClient, type Prerequisite } from '../conformance/harness/prerequisites.ts';
import { expect, median, run as runCommand } from '../conformance/harness/process.ts';
import { BUCKET, s3Client } from '../conformance/harness/tiered-storage/seaweedfs.ts';
import { DEFAULT_BACKUP, startS3Store } from '../conformance/harness/tiered-storage/test-store.ts';
import { createTieredTopic, MIB, untilTiered } from '../conformance/harness/tiered-storage/tiered-topic.ts';
import { roomyQueue, type ClientFigures } from './compare/loads.ts';
import { openConnection } from './cpu/connection.ts';
import { createConsumer } from './cpu/consumer.ts';
import { protocol } from './cpu/product-code.ts';

export const title = 'one consumer of remote records, against a plain download from the same store';
export const needs: Prerequisite[] = ['recordClient', 'seaweedfs'];

const topic = 'history';
const RECORD_BYTES = 1_000;
const RECORDS = Number(process.env.TIERED_READ_MB ?? 1_000) * 1_000;
const SEGMENT_BYTES = 128 * MIB;
/** The first round warms up, and does not count. */
const ROUNDS = 4;

async function fill(cluster: Cluster) {
  const configs = { 'segment.bytes': SEGMENT_BYTES, 'remote.upload.interval.ms': 5_000, 'local.retention.ms': 1 };
  await createTieredTopic(cluster, topic, { configs });
  const args = ['produce', cluster.bootstrap, topic, `${RECORD_BYTES}`, `${RECORDS}`, 'acks=all', 'linger.ms=5'];
  await runCommand(recordClient(), args, { timeoutMs: 120_000 });
  await untilTiered(cluster, topic, { bytesMax: 0, timeoutMs: 90_000 });
}

/** Downloads one object after the other, each with one request, and discards the bytes. */
async function download(endpoint: string, keys: string[]) {
  const client = s3Client(endpoint);
  for (const key of keys) {
    const { Body } = await client.send(new GetObjectCommand({ Bucket: BUCKET, Key: key }));
    expect(Body instanceof Readable, `the object ${key} has no body`);
    await finished(Body.resume());
  }
  client.destroy();
}

/** Returns the seconds that the client measured, which exclude its start. */
async function consumeByLibrdkafka({ bootstrap }: Cluster) {
  const args = ['consume', bootstrap, topic, '1', `${RECORDS}`, ...roomyQueue];
  const { records, us }: ClientFigures = JSON.parse(
    (await runCommand(recordClient(), args, { timeoutMs: 120_000 })).stdout,
  );
  expect(records === RECORDS, `librdkafka read ${records} of ${RECORDS} records`);
  return us / 1e6;
}

/** Fetches with the limits of the Java consumer, and checks only the offsets of the batches, as the download checks nothing. */
async function consumeBatches({ bootstrap }: Cluster) {
  const [host, port] = bootstrap.split(':');
  const connection = await openConnection({ host: host!, port: Number(port) });
  const { topics } = await connection.call(protocol.metadata, { topics: [{ name: topic }] });
  await createConsumer({ connection, topicId: topics[0]!.topicId, partitions: [0] })({ from: 0, to: RECORDS });
  connection.close();
}

/** Without latency, the broker and the download bypass the proxy, which would slow the download. */
async function measure(store: Awaited<ReturnType<typeof startS3Store>>, latencyMs: number, print: Note) {
  const { proxy, server } = store;
  const { endpoint } = latencyMs > 0 ? proxy : server;
  const prefix = `latency-${latencyMs}`;
  const set = [`remote.log.storage.s3.endpoint=${endpoint}`, ...DEFAULT_BACKUP];
  const cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 1, prefix, set }));
  try {
    await fill(cluster);
    const segments = (await store.objects('topics/', prefix)).filter(({ key }) => key.endsWith('.log'));
    const gigabytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) / 1e9;
    const keys = segments.map(({ key }) => `${prefix}/${key}`);
    proxy.latencyMs = latencyMs;
    const readers: [string, () => Promise<number | void>][] = [
      ['plain download', () => download(endpoint, keys)],
      ['consumer of batches', () => consumeBatches(cluster)],
      ['librdkafka consumer', () => consumeByLibrdkafka(cluster)],
    ];
    const results: { rate: number; gets: number }[][] = readers.map(() => []);
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const [index, [, read]] of readers.entries()) {
        const startMs = performance.now();
        const gets = proxy.requests.get;
        const seconds = (await read()) || (performance.now() - startMs) / 1e3;
        if (round > 0)
          results[index]!.push({ rate: (1e3 * gigabytes) / seconds, gets: (proxy.requests.get - gets) / gigabytes });
      }
    }
    const rates = results.map((rounds) => median(rounds.map(({ rate }) => rate)));
    for (const [index, [name]] of readers.entries()) {
      const gets = latencyMs > 0 ? `, ${Math.round(median(results[index]!.map((each) => each.gets)))} GETs per GB` : '';
      const share = Math.round((100 * rates[index]!) / rates[0]!);
      print(`${latencyMs} ms latency, ${name}: ${Math.round(rates[index]!)} MB/s (${share} %)${gets}`);
    }
  } finally {
    proxy.heal();
    await cluster.stop();
  }
}

export async function run(print: Note) {
  const store = await startS3Store();
  try {
    for (const latencyMs of [0, 50]) await measure(store, latencyMs, print);
  } finally {
    await store.stop();
  }
}
