import { Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { random } from '../harness/case-random.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { monitorPage, valueOf } from '../harness/clients/metrics-page.ts';
import type { Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';
import { seededRandom } from '../harness/seeded-random.ts';
import type { S3Proxy } from '../harness/tiered-storage/s3-proxy.ts';
import { startS3Store } from '../harness/tiered-storage/test-store.ts';
import { createTieredTopic, MIB } from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'with segments of 1 GiB and 2 % of all requests failing, uploads keep up, and send at most 1.5 times the bytes';
export const needs = ['kcat', 'seaweedfs'];
export const tier = 'full';
export const isAlone = true;
export const timeoutMs = 2_400_000;

const topic = 'large';
/** The case needs about 9 GiB of free space. */
const SEGMENTS = 5;
const SEGMENT_MIB = 1024;
/** A segment closes every 128 s. SeaweedFS alone can need 50 s of CPU time to store one. */
const MIB_PER_SECOND = 8;
const RECORD_BYTES = 16 * 1024;
const FAILING_PERCENT = 2;
const FAULTS = ['throttled', 'reset', 'reset-in-body'] as const;
const SENT_RATIO_MAX = 1.5;
/** One closed segment is being uploaded. A second may close while a failed upload is repeated. */
const LAG_SEGMENTS_MAX = 2;
const DEFAULT_INTERVALS = ['remote.log.manager.task.interval.ms=30000', 'remote.log.delete.delay.ms=60000'];
/** A recovery point would upload part of a segment, and so make the uploads smaller. */
const NO_BACKUP = 'remote.log.backup.interval.ms=-1';

/**
 * Fails requests at random, and returns the list to which it adds their faults. Chance would rarely hit one of the few
 * PUTs of segments, so the second of those also fails, after its last byte.
 */
function injectFaults(proxy: S3Proxy) {
  const { below } = seededRandom(1);
  const injected: string[] = [];
  let segmentPuts = 0;
  proxy.fault = ({ operation, path }) => {
    const isForced = operation === 'put' && /\.log(\?|$)/.test(path) && ++segmentPuts === 2;
    if (!isForced && below(100) >= FAILING_PERCENT) return undefined;
    const fault = isForced ? 'throttled' : FAULTS[injected.length % FAULTS.length];
    injected.push(`${operation} ${fault}`);
    return fault;
  };
  return injected;
}

/** The lines for `SEGMENTS` closed segments, at a steady rate. */
async function* pacedLines() {
  const line = () => `${random.bytes(RECORD_BYTES / 2).toString('hex')}\n`;
  const mebibyte = Buffer.from(Array.from({ length: MIB / RECORD_BYTES }, line).join(''));
  const startMs = performance.now();
  for (let sent = 0; sent <= SEGMENTS * SEGMENT_MIB; sent += 1) {
    await delay(Math.max(0, startMs + (1_000 * sent) / MIB_PER_SECOND - performance.now()));
    yield mebibyte;
  }
}

async function uploadsOf(cluster: Cluster) {
  const { text } = await monitorPage(cluster.monitor('broker', 1), '/metrics');
  const ofTopic = (name: string) => valueOf(text, `kafka_server_brokertopicmetrics_${name}`, { topic }) ?? 0;
  return {
    segments: ofTopic('remotelogmetadatacount'),
    bytes: ofTopic('remotelogsizebytes'),
    lagSegments: ofTopic('remotecopylagsegments'),
    waitSeconds: valueOf(text, 'milena_remote_upload_wait_seconds', { topic }) ?? 0,
    retries: valueOf(text, 'milena_remote_store_retries_total') ?? 0,
  };
}

type Uploads = Awaited<ReturnType<typeof uploadsOf>>;

async function measure(note: Note, cluster: Cluster, proxy: S3Proxy) {
  await createTieredTopic(cluster, topic, { configs: { 'segment.bytes': SEGMENT_MIB * MIB } });
  const injected = injectFaults(proxy);
  const samples: Uploads[] = [];
  const isUploaded = async () => {
    await delay(1_000);
    samples.push(await uploadsOf(cluster));
    const { segments, lagSegments } = samples.at(-1)!;
    expect(lagSegments <= LAG_SEGMENTS_MAX, `${lagSegments} segments wait for their upload, after ${segments} uploads`);
    return segments >= SEGMENTS;
  };
  const startMs = performance.now();
  const producing = produceLines(cluster.bootstrap, topic, (stdin) => Readable.from(pacedLines()).pipe(stdin), {
    timeoutMs,
  }).then(() => (performance.now() - startMs) / 1_000);
  const [seconds] = await Promise.all([producing, until(`${SEGMENTS} uploads`, timeoutMs / 2, isUploaded)]);

  const { bytes, retries } = samples.at(-1)!;
  const largest = (name: keyof Uploads) => Math.round(Math.max(...samples.map((sample) => sample[name])));
  const requests = Object.values(proxy.requests).reduce((sum, count) => sum + count);
  const ratio = proxy.receivedBytes / bytes;
  note(`produced ${Math.round((SEGMENTS * SEGMENT_MIB) / seconds)} MiB/s for ${Math.round(seconds)} s`);
  note(`${injected.length} of ${requests} requests failed, and ${retries} were repeated: ${injected.join(', ')}`);
  note(`at most ${largest('lagSegments')} segments waited for their upload, for at most ${largest('waitSeconds')} s`);
  note(
    `sent ${Math.round(proxy.receivedBytes / MIB)} MiB for ${Math.round(bytes / MIB)} MiB: ${ratio.toFixed(2)} times`,
  );
  expect(retries > 0, 'no request was repeated');
  expect(ratio <= SENT_RATIO_MAX, `the broker sent ${ratio.toFixed(2)} times the bytes of the segments`);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const store = await startS3Store();
  let cluster;
  try {
    const options = { controllers: 1, brokers: 1, gateways: 1, set: [...DEFAULT_INTERVALS, NO_BACKUP] };
    cluster = await startCluster(store.clusterOptions(options));
    await measure(note, cluster, store.proxy);
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
