import { deepStrictEqual } from 'node:assert';
import { join } from 'node:path';
import { gatewayCaller } from '../harness/admin-api-page/run-section.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { AdminCall } from '../harness/clients/admin-messages.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { startLineProducer } from '../harness/clients/line-producer.ts';
import type { Cluster } from '../harness/cluster.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { CONSUMER_NAMES, readCommitted } from '../harness/tiered-storage/read-committed.ts';
import { startS3Store, type S3Store } from '../harness/tiered-storage/test-store.ts';
import { createTieredTopic, MIB, untilTiered } from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'consumers, share groups, lookups by time and the gateway read remote records, and never skip a corrupt or missing object';
export const needs = ['kcat', 'kafkaTools', 'python', 'seaweedfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const topic = 'ledger';
/** Each transaction is larger than a segment, so its marker is in a later one. */
const TRANSACTIONS = ['commit', 'abort', 'commit', 'abort', 'commit', 'commit'];
const RECORDS = 1_200;
const COMMITTED_KEYS = TRANSACTIONS.flatMap((ending, number) =>
  ending === 'commit' ? Array.from({ length: RECORDS }, (_, index) => `${number}:${index}`) : [],
);

const linesOf = (text: string) => text.trim().split('\n');
const kcat = async (bootstrap: string, ...args: string[]) =>
  linesOf((await runCommand('kcat', ['-b', bootstrap, ...args])).stdout);

async function writeTransactions({ bootstrap }: Cluster) {
  const program = join(import.meta.dirname, '../harness/tiered-storage/transaction_writer.py');
  const writer = startLineProducer('writer', python(), [program, bootstrap, topic, 'writer', '1', '1000']);
  try {
    for (const [number, ending] of TRANSACTIONS.entries()) {
      const outcome = await writer.send(number, RECORDS, ending);
      expect(outcome.startsWith(ending), `transaction ${number}: ${outcome}`);
    }
  } finally {
    writer.stop();
  }
}

/** Starts a `read_committed` consumer. `done` rejects unless it has read exactly the committed records. */
function startConsumer(name: string, { bootstrap }: Cluster) {
  const keys: string[] = [];
  const reading = readCommitted(name, { bootstrap, topic }, ({ key }) => keys.push(key));
  return { keys, done: reading.then(() => deepStrictEqual(keys, COMMITTED_KEYS)) };
}

async function lookUpByTime({ bootstrap }: Cluster, call: AdminCall) {
  const lines = await kcat(
    bootstrap,
    '-C',
    '-t',
    topic,
    '-e',
    '-q',
    '-X',
    'isolation.level=read_uncommitted',
    '-f',
    '%o %T\n',
  );
  const rows = lines.map((line) => line.split(' ').map(Number));
  const firstAt = (timeMs: number | undefined) => rows.find(([, each]) => each! >= timeMs!)![0];
  for (const [, timeMs] of rows.filter((_, index) => index % 1_000 === 0)) {
    deepStrictEqual(await kcat(bootstrap, '-Q', '-t', `${topic}:0:${timeMs}`), [
      `${topic} [0] offset ${firstAt(timeMs)}`,
    ]);
  }
  const [, timeMs] = rows[2 * RECORDS + 500]!;
  const byJava = await kafkaTool('kafka-get-offsets', bootstrap, '--topic', topic, '--time', `${timeMs}`);
  deepStrictEqual(linesOf(byJava), [`${topic}:0:${firstAt(timeMs)}`]);
  const start = { time: new Date(timeMs!).toISOString() };
  const { records } = await call('RecordService/ListRecords', { parent: `topics/${topic}`, start, pageSize: 1 });
  deepStrictEqual(Number(records![0]!.offset), firstAt(timeMs));
}

async function readAsShareGroup({ bootstrap }: Cluster, call: AdminCall) {
  const set = { 'share.auto.offset.reset': 'by_duration:PT1H', 'share.isolation.level': 'read_committed' };
  await call('GroupService/UpdateGroupConfigs', { name: 'groups/jobs', set });
  const format = ['print.key=true', 'print.value=false'].flatMap((each) => ['--formatter-property', each]);
  const consume = ['--topic', topic, '--group', 'jobs', '--max-messages', `${COMMITTED_KEYS.length}`, ...format];
  const output = await kafkaTool('kafka-console-share-consumer', bootstrap, ...consume);
  deepStrictEqual(
    linesOf(output).filter((line) => /^\d+:\d+$/.test(line)),
    COMMITTED_KEYS,
  );
}

async function listKeys(call: AdminCall, request: { newestFirst?: boolean }) {
  const keys: (string | undefined)[] = [];
  let pageToken = '';
  do {
    const page = await call('RecordService/ListRecords', {
      parent: `topics/${topic}`,
      pageSize: 500,
      pageToken,
      ...request,
    });
    keys.push(...page.records!.map(({ key }) => key));
    pageToken = page.nextPageToken!;
  } while (pageToken !== '');
  return keys;
}

/** Corrupts one segment and deletes a later one. A consumer must wait at each until the object is back. */
async function loseObjects(cluster: Cluster, store: S3Store, log: () => string) {
  const objects = store.open();
  const { signal } = new AbortController();
  const segments = (await store.objects('topics/')).filter(({ key }) => key.endsWith('.log'));
  const corrupt = segments[0]!;
  const missing = segments[2]!;
  const intact = new Map<string, Uint8Array>();
  for (const { key } of [corrupt, missing]) {
    const result = await objects.get(key, 2 * MIB, signal);
    expect(result.ok, `failed to read ${key}`);
    intact.set(key, result.value);
  }
  // The base offset, which the CRC of the batch does not cover.
  await objects.put(corrupt.key, Buffer.from(intact.get(corrupt.key)!).fill(1, 6, 7), { signal });
  await objects.delete([missing.key], signal);
  const consumers = CONSUMER_NAMES.map((name) => startConsumer(name, cluster));
  const repair = async () => {
    for (const { key } of [corrupt, missing]) {
      await until(`five log lines that name ${key}`, 60_000, () => log().split(key).length > 5);
      const counts = consumers.map(({ keys }) => keys.length);
      expect(
        Math.max(...counts) <= (key === corrupt.key ? 0 : RECORDS),
        `consumers read ${counts} records despite ${key}`,
      );
      await objects.put(key, intact.get(key)!, { signal });
    }
  };
  await Promise.all([repair(), ...consumers.map(({ done }) => done)]);
}

/** One consumer, and so one fetch request, covers the tiered topic and a local one. */
async function readLocalWhileStoreHangs({ bootstrap }: Cluster, { proxy }: S3Store, call: AdminCall) {
  await call('TopicService/CreateTopic', { topic: { name: 'topics/local', partitionCount: 1, replicationFactor: 1 } });
  let hung = 0;
  proxy.fault = ({ operation, path }) => ((hung += operation === 'get' && path.includes('.log') ? 1 : 0), 'hang');
  const consume = ['-G', 'both', '-X', 'auto.offset.reset=earliest', '-q', '-c', '100', '-f', '%t\n', topic, 'local'];
  const produceDuringDownload = async () => {
    await until('a download that hangs', 30_000, () => hung > 0);
    await produceLines(bootstrap, 'local', 'record\n'.repeat(100));
  };
  const [topics] = await Promise.all([kcat(bootstrap, ...consume), produceDuringDownload()]);
  deepStrictEqual(topics, Array<string>(100).fill('local'));
  proxy.heal();
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const store = await startS3Store();
  const set = [
    // The cache has space for one chunk, so every step downloads what it reads.
    `remote.log.cache.bytes=${MIB}`,
    'remote.log.storage.timeout.ms=120000',
    'group.initial.rebalance.delay.ms=0',
    'transaction.state.log.num.partitions=1',
  ];
  let log = '';
  let cluster;
  try {
    const nodes = { controllers: 1, brokers: 1, gateways: 1 };
    cluster = await startCluster(store.clusterOptions({ ...nodes, set, log: (text) => (log += text) }));
    const call = gatewayCaller(cluster);
    await createTieredTopic(cluster, topic);
    await writeTransactions(cluster);
    await untilTiered(cluster, topic);
    await loseObjects(cluster, store, () => log);
    await lookUpByTime(cluster, call);
    await readAsShareGroup(cluster, call);
    deepStrictEqual(await listKeys(call, { newestFirst: true }), COMMITTED_KEYS.toReversed());
    deepStrictEqual(await listKeys(call, {}), COMMITTED_KEYS);
    await readLocalWhileStoreHangs(cluster, store, call);
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
