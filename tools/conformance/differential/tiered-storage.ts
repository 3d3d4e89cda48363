import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startApacheKafka } from '../harness/apache-kafka.ts';
import type { Note } from '../harness/case-context.ts';
import { dumpLog } from '../harness/clients/kafka-tools.ts';
import type { Cluster } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { ReadAfterWriteBroker } from '../harness/differential/kafka-protocol/read-after-write-broker.ts';
import { sendRequests as disableTiering } from '../harness/differential/tiered-storage/areas/disabling.ts';
import { comparison } from '../harness/differential/tiered-storage/comparison.ts';
import { offsetsOfRetries } from '../harness/differential/tiered-storage/retry-after-restart.ts';
import {
  alter,
  appendSegment,
  awaitOffset,
  compareFetch,
} from '../harness/differential/tiered-storage/tiered-topic.ts';
import { kafkaTieringClassPath } from '../harness/prerequisites.ts';
import { expect } from '../harness/process.ts';
import { startDirectoryStore } from '../harness/tiered-storage/test-store.ts';

export const title = 'Apache Kafka and Milena respond alike about tiered topics, except for the listed differences';
export const needs = ['kcat', 'kafkaTiering', 'rawClient'];
export const tier = 'affected';
export const timeoutMs = 400_000;
export const covers = ['tools/conformance/harness/differential/tiered-storage/'];

const TIERING = {
  'remote.log.storage.system.enable': 'true',
  'remote.log.manager.task.interval.ms': '500',
  'log.retention.check.interval.ms': '500',
};
/** A recovery point uploads the active segment too, which Kafka never does. */
const NO_BACKUP = { 'remote.log.backup.interval.ms': '-1' };

function startKafka(directory: string) {
  const set = {
    ...TIERING,
    'log.initial.task.delay.ms': '100',
    'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
    'rsm.config.dir': directory,
    'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
    'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  };
  return startApacheKafka({ set, classPath: kafkaTieringClassPath() });
}

/** Checks that `kafka-dump-log` reads a `.log` object, once it has the file name of a segment. */
async function checkDumpLog(store: ReturnType<typeof startDirectoryStore>, scratch: string) {
  const { key } = (await store.objects('topics/')).find((object) => object.key.endsWith('.log')) ?? {};
  expect(key !== undefined, 'the store has no .log object');
  const bytes = readFileSync(fileURLToPath(`${store.url()}/${key}`));
  const baseOffset = bytes.readBigInt64BE(0);
  const file = join(scratch, `${String(baseOffset).padStart(20, '0')}.log`);
  writeFileSync(file, bytes);
  const dump = await dumpLog([file]);
  expect(new RegExp(`baseOffset: ${baseOffset} .* count: 2 .* isvalid: true`).test(dump), dump);
}

const hasBatches = (response: unknown) =>
  typeof response === 'object' && response !== null && 'RecordBatches' in response;

/** Only Milena gets these requests: Kafka 4.4 deletes the segments that it had uploaded before, without a new upload. */
async function checkTieringAgain(address: string) {
  const broker = new ReadAfterWriteBroker(address, Date.now().toString(36));
  try {
    const topic = await disableTiering(broker);
    await alter(broker, topic, { 'remote.storage.enable': 'true', 'local.retention.bytes': '1' });
    await appendSegment(broker, topic, 40);
    await awaitOffset(broker, topic, 'local', 8);
    await compareFetch(broker, 'again', topic, 4);
    const [before, after] = ['disabled, fetch 4', 'again'].map((name) => broker.responses.get(name));
    expect(hasBatches(before) && hasBatches(after), 'a fetch was not recorded');
    expect(
      after.RecordBatches === before.RecordBatches,
      `a topic that is tiered again lost offset 4: ${JSON.stringify(after)}`,
    );
  } finally {
    broker.close();
  }
}

/** Both brokers recognize the retry of a remote batch by a producer snapshot, and neither restores a lost one. */
async function checkRetries(kafka: Awaited<ReturnType<typeof startKafka>>, milena: Cluster) {
  const node = kafka.nodes[0]!;
  const offsets = {
    kafka: await offsetsOfRetries({
      address: node.address,
      logDirectory: node.data,
      kill: () => node.kill(),
      start: () => node.start().then(() => node.isReady()),
    }),
    milena: await offsetsOfRetries({
      address: milena.bootstrap,
      logDirectory: join(milena.data, 'node-1', 'data'),
      kill: () => milena.kill9('broker', 1),
      start: () => (milena.restart('broker', 1), milena.seesBrokers(1, 60_000)),
    }),
  };
  const isExpected = Object.values(offsets).every((each) => each.withSnapshots === 0 && each.withoutSnapshots === 7);
  expect(isExpected, `the retries got the offsets ${JSON.stringify(offsets)}`);
}

export async function run(note: Note) {
  const store = startDirectoryStore();
  const kafkaStore = startDirectoryStore();
  const [kafka, milena] = await Promise.allSettled([
    startKafka(kafkaStore.directory),
    startCombinedNodes({ count: 1, set: { ...TIERING, ...NO_BACKUP, 'remote.log.storage.url': store.url() } }),
  ]);
  try {
    if (kafka.status === 'rejected') throw kafka.reason;
    if (milena.status === 'rejected') throw milena.reason;
    const { requests, found, complaints } = await comparison.compare([kafka.value.address, milena.value.bootstrap]);
    expect(complaints.length === 0, complaints.join('\n'));
    await checkTieringAgain(milena.value.bootstrap);
    await checkDumpLog(store, kafkaStore.directory);
    await checkRetries(kafka.value, milena.value);
    note(`${requests} requests in ${comparison.areas.length} areas, ${found.length} known differences`);
  } finally {
    await Promise.all([kafka, milena].map((start) => (start.status === 'fulfilled' ? start.value.stop() : undefined)));
    await Promise.all([store.stop(), kafkaStore.stop()]);
  }
}
