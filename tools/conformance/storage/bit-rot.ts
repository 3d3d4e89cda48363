import { deepStrictEqual } from 'node:assert';
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { PartitionVerification } from '@milena/proto/admin/verification';
import { batchesIn, flip, HEADER_BYTES, logBytes, type StoredBatch } from '../harness/bit-rot/segment-bytes.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { random } from '../harness/case-random.ts';
import type { Json } from '../harness/clients/admin-messages.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { partitionsOf, produceLines } from '../harness/clients/kcat.ts';
import { monitorPage, valueOf } from '../harness/clients/metrics-page.ts';
import { createTopic, milena, milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, run as runTool, until, withDetails } from '../harness/process.ts';
export const title =
  '100 flipped bytes in closed segments are repaired, no consumer or new replica gets one, and the last copy is retained';
export const needs = ['kcat', 'python'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 280_000;

const FLIPS = 100;
const WRITE_BUFFER_BYTES = 256 * 1024;
const BROKERS = [1, 2, 3];
const TOPICS = ['plain', 'compressed', 'transactional', 'compacted'];

const directoryOf = (cluster: Cluster, id: number, topic: string) => join(cluster.data, `broker-${id}`, `${topic}-0`);
const closedBatches = (cluster: Cluster, id: number, topic: string) =>
  batchesIn(directoryOf(cluster, id, topic)).filter((each) => each.isClosed);
const partitionOf = async (cluster: Cluster, topic: string) => (await partitionsOf(cluster.bootstrap, topic))[0]!;
const gatewayOf = (cluster: Cluster) => [
  '--admin-server',
  cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC'),
];
const setScrubber = (cluster: Cluster, isOn: boolean) =>
  milenaJson('config', 'set', 'broker', 'default', `log.scrubber.enable=${isOn}`, '-b', cluster.bootstrap);
const verify = (cluster: Cluster, topic: string, ...flags: string[]) =>
  runMilena(['topic', 'verify', topic, ...gatewayOf(cluster), ...flags], { anyExit: true });

async function expectIntact(cluster: Cluster, topic: string) {
  const { code, stdout, stderr } = await verify(cluster, topic);
  expect(code === 0 && stdout.includes('intact (checked 3 of 3 replicas'), `verify ${topic}: ${stdout}${stderr}`);
}

/** Reads a topic to its end. The client checks no CRC, so only the broker stands between the disk and the output. */
async function consume(cluster: Cluster, topic: string, { timeoutMs = 90_000, anyExit = false } = {}) {
  const args = ['-b', cluster.bootstrap, '-C', '-t', topic, '-o', 'beginning', '-e', '-q', '-u', '-E'];
  const settings = ['check.crcs=false', 'isolation.level=read_committed', 'fetch.wait.max.ms=50'];
  const format = ['-f', '%o %T %k %s\n', ...settings.flatMap((each) => ['-X', each])];
  return (await runTool('kcat', [...args, ...format], { timeoutMs, anyExit })).stdout;
}

async function sumOfMetric(cluster: Cluster, name: string) {
  const pages = await Promise.all(BROKERS.map((id) => monitorPage(cluster.monitor('broker', id), '/metrics')));
  return pages.reduce((sum, { text }) => sum + (valueOf(text, name) ?? 0), 0);
}

async function corruptionFindings(cluster: Cluster) {
  const args = [milena, 'cluster', 'health', ...gatewayOf(cluster), '-o', 'json'];
  const { stdout } = await runTool(process.execPath, args, { anyExit: true });
  const { findings }: CliOutputs['cluster health'] = JSON.parse(stdout);
  return findings.filter(({ code }) => code.startsWith('REPLICA_'));
}

async function fill(cluster: Cluster) {
  const create = (topic: string, replicas: number) =>
    createTopic(cluster.bootstrap, topic, { partitions: 1, replicas, configs: ['segment.ms=20000'] });
  for (const topic of TOPICS) await create(topic, 3);
  await create('two-copies', 2);
  await runTool(python(), [join(import.meta.dirname, '../harness/bit-rot/fill.py'), cluster.bootstrap], {
    timeoutMs: 120_000,
  });
  const uncompacted = logBytes(directoryOf(cluster, 1, 'compacted')).length;
  await milenaJson('config', 'set', 'topic', 'compacted', 'cleanup.policy=compact', '-b', cluster.bootstrap);
  // The producer waited for each batch, so all replicas have the same segments and compact them alike.
  await until('every replica to be compacted', 60_000, () => {
    const logs = BROKERS.map((id) => unlessReplaced(() => logBytes(directoryOf(cluster, id, 'compacted'))));
    return logs.every((bytes) => bytes !== undefined && bytes.length < uncompacted * 0.85 && logs[0]?.equals(bytes));
  });
  // Otherwise consumers would get intact records from the write buffer, and never read the disk.
  await create('filler', 3);
  await produceLines(cluster.bootstrap, 'filler', `${'.'.repeat(255)}\n`.repeat(WRITE_BUFFER_BYTES / 64), {
    batchRecords: 64,
  });
}

/** Returns undefined if a broker replaced a file while `read` ran. */
function unlessReplaced<Value>(read: () => Value) {
  try {
    return read();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}

/**
 * Whether a flip moves a batch within an offset gap that compaction left. No CRC covers the base offset, so a broker
 * cannot detect that (docs/operate/data-corruption.md).
 */
function movesWithinGap(batches: readonly StoredBatch[], index: number, at: number, mask: number) {
  if (at >= 8) return false;
  const { baseOffset, nextOffset } = batches[index]!;
  const moved = Number(BigInt(baseOffset) ^ (BigInt(mask) << BigInt(8 * (7 - at))));
  const gapEnd = batches[index + 1]?.baseOffset ?? nextOffset;
  return moved >= (batches[index - 1]?.nextOffset ?? 0) && moved + nextOffset - baseOffset <= gapEnd;
}

/** Flips bytes, half of them in batch headers, and leaves one intact copy of each batch. Returns what it flipped. */
function flipAtRandom(cluster: Cluster) {
  const logs = new Map(
    TOPICS.flatMap((topic) => BROKERS.map((id) => [`${topic} ${id}`, closedBatches(cluster, id, topic)] as const)),
  );
  const flips: { topic: string; id: number; baseOffset: number; at: number; mask: number }[] = [];
  const tryFlip = (topic: string, id: number, index?: number) => {
    const batches = logs.get(`${topic} ${id}`) ?? [];
    const batch = batches[index ?? random.below(batches.length)]!;
    const at = random.below(flips.length % 2 === 0 ? HEADER_BYTES : batch.bytes.length);
    const mask = 1 + random.below(255);
    const earlier = flips.filter((each) => each.topic === topic && each.baseOffset === batch.baseOffset);
    if (earlier.length === 2 || earlier.some((each) => each.id === id)) return;
    if (movesWithinGap(batches, batches.indexOf(batch), at, mask)) return;
    flip(batch, at, mask);
    flips.push({ topic, id, baseOffset: batch.baseOffset, at, mask });
  };
  // No replica has an intact first segment, and two of its batches have only one intact copy.
  for (const id of BROKERS) tryFlip('plain', id, 3 * id);
  for (const id of [1, 2]) tryFlip('plain', id, 13);
  for (const id of [2, 3]) tryFlip('plain', id, 17);
  while (flips.length < FLIPS) tryFlip(random.pick(TOPICS), random.pick(BROKERS));
  return flips;
}

/** Remembers the files of all replicas. The result lists the replicas that differ from them. */
function snapshot(cluster: Cluster) {
  const paths = TOPICS.flatMap((topic) => BROKERS.map((id) => directoryOf(cluster, id, topic)));
  const before = paths.map((path) => logBytes(path));
  return () => paths.filter((path, index) => !unlessReplaced(() => logBytes(path).equals(before[index]!)));
}

function repaired(differing: () => string[]) {
  return until('the files to be repaired', 60_000, () => differing().length === 0).catch((error: Error) => {
    throw new Error(`${error.message}: ${differing().join(', ')}`);
  });
}

async function checkRandomFlips(cluster: Cluster, note: Note) {
  const expected = await Promise.all(TOPICS.map((topic) => consume(cluster, topic)));
  deepStrictEqual(
    expected.slice(0, 3).map((text) => text.split('\n').length - 1),
    [750, 750, 500],
  );
  const differing = snapshot(cluster);
  const leaders = await Promise.all(TOPICS.map(async (topic) => (await partitionOf(cluster, topic)).leader));
  const flips = flipAtRandom(cluster);
  const onLeaders = flips.filter(({ topic, id }) => leaders[TOPICS.indexOf(topic)] === id).length;
  const startMs = Date.now();
  try {
    // The scrubber is still off, so the consumers are the first to read the leaders' corrupt bytes.
    const read = await Promise.all(TOPICS.map((topic) => consume(cluster, topic)));
    for (const [index, topic] of TOPICS.entries()) deepStrictEqual(read[index], expected[index], `records of ${topic}`);
    const byFetches = await sumOfMetric(cluster, 'milena_log_corrupt_ranges_detected_total');
    expect(byFetches > 0, 'no fetch met a corrupt batch');
    await setScrubber(cluster, true);
    await repaired(differing);
    await until(
      'the gauge to be 0',
      30_000,
      async () => (await sumOfMetric(cluster, 'milena_log_corrupt_ranges')) === 0,
    );
    const ranges = await sumOfMetric(cluster, 'milena_log_corrupt_ranges_repaired_total');
    // Flips in adjacent batches form one range.
    expect(ranges > FLIPS / 2, `the metrics count only ${ranges} repaired ranges`);
    note(
      `${flips.length} flips (${onLeaders} on leaders), all repaired in ${((Date.now() - startMs) / 1000).toFixed(1)} s: ` +
        `${ranges} ranges, of which fetches found ${byFetches}`,
    );
  } catch (error) {
    throw withDetails(error, `flips: ${flips.map((each) => Object.values(each).join(':')).join(' ')}`);
  }
  deepStrictEqual(await corruptionFindings(cluster), []);
  deepStrictEqual(await Promise.all(TOPICS.map((topic) => consume(cluster, topic))), expected);
}

async function checkVerify(cluster: Cluster) {
  await setScrubber(cluster, false);
  await Promise.all(TOPICS.map((topic) => expectIntact(cluster, topic)));
  const differing = snapshot(cluster);
  const batch = closedBatches(cluster, 2, 'plain')[50]!;
  flip(batch, 100, 1);
  const { code, stdout } = await verify(cluster, 'plain', '--partition=0');
  const line = `broker 2, segment ${basename(batch.path)}, offsets ${batch.baseOffset} to ${batch.nextOffset - 1}: corrupt`;
  expect(code === 4 && stdout.includes(': 1 problem ') && stdout.includes(line), `exit ${code}: ${stdout}`);
  await repaired(differing);
}

async function checkStoppedBroker(cluster: Cluster) {
  const differing = snapshot(cluster);
  await cluster.terminate('broker', 3, 30_000);
  const { code, stdout } = await verify(cluster, 'plain', '-o', 'json');
  const [{ replicas }]: [Json<PartitionVerification>] = JSON.parse(stdout);
  const unchecked = replicas.filter(({ error }) => error !== '');
  deepStrictEqual([code, unchecked.map(({ brokerId }) => brokerId)], [5, [3]]);
  flip(closedBatches(cluster, 3, 'plain')[30]!, 10, 0x40);
  flip(closedBatches(cluster, 3, 'compressed')[70]!, 80, 1);
  cluster.restart('broker', 3);
  await cluster.isReady('broker', 3, 60_000);
  await setScrubber(cluster, true);
  await repaired(differing);
}

async function checkLastCopy(cluster: Cluster) {
  const topic = 'two-copies';
  const holders = (await partitionOf(cluster, topic)).replicas.map(({ id }) => id);
  const newcomer = BROKERS.find((id) => !holders.includes(id))!;
  const bytesOn = (id: number) => unlessReplaced(() => logBytes(directoryOf(cluster, id, topic))) ?? Buffer.alloc(0);
  const records = await consume(cluster, topic);
  const intact = bytesOn(holders[0]!);
  const batches = holders.map((id) => closedBatches(cluster, id, topic)[25]!);
  for (const batch of batches) flip(batch, 100, 1);
  const corrupt = bytesOn(holders[0]!);
  const finding = await until('the health report to name the partition', 60_000, async () =>
    (await corruptionFindings(cluster)).find(
      ({ code, problem }) => code === 'REPLICA_UNREPAIRABLE' && /brokers \d and/.test(problem),
    ),
  );
  deepStrictEqual(finding.resources, [`topics/${topic}/partitions/0`]);
  deepStrictEqual(await sumOfMetric(cluster, 'milena_log_corrupt_ranges'), 2);
  const verified = await verify(cluster, topic);
  expect(verified.code === 4 && verified.stdout.includes(': 2 problems '), `exit ${verified.code}: ${verified.stdout}`);

  await milenaJson('topic', 'reassign', topic, `0=${[...holders, newcomer]}`, '-b', cluster.bootstrap);
  const prefix = intact.subarray(0, intact.indexOf(batches[0]!.bytes));
  await until('the new replica to reach the corrupt batch', 60_000, () => {
    return existsSync(directoryOf(cluster, newcomer, topic)) && bytesOn(newcomer).length >= prefix.length;
  });
  const read = await consume(cluster, topic, { timeoutMs: 4_000, anyExit: true });
  expect(records.startsWith(read) && read.length < records.length, `the consumer passed the corrupt batch: ${read}`);
  expect(bytesOn(newcomer).equals(prefix), 'the new replica copied or skipped the corrupt batch');
  for (const id of holders) expect(bytesOn(id).equals(corrupt), `broker ${id} changed a last copy`);

  // One copy becomes readable again.
  flip(batches[1]!, 100, 1);
  await until('all three replicas to be intact', 60_000, () => BROKERS.every((id) => bytesOn(id).equals(intact)));
  await until('the finding to end', 30_000, async () => (await corruptionFindings(cluster)).length === 0);
  deepStrictEqual(await consume(cluster, topic), records);
  await expectIntact(cluster, topic);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({
    controllers: 1,
    gateways: 1,
    readyWithinMs: 120_000,
    set: [
      'log.scrubber.enable=false',
      'log.scrubber.interval.ms=1000',
      'log.scrubber.repair.backoff.ms=500',
      `log.dir.write.buffer.bytes=${WRITE_BUFFER_BYTES}`,
      'log.cleaner.backoff.ms=200',
      'transaction.state.log.num.partitions=1',
    ],
  });
  try {
    await fill(cluster);
    await checkRandomFlips(cluster, note);
    await checkVerify(cluster);
    await checkStoppedBroker(cluster);
    await checkLastCopy(cluster);
  } finally {
    await cluster.stop();
  }
}
