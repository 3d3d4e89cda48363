import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produceLines, readAll, type KcatMetadata } from '../harness/clients/kcat.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { traceMainThread } from '../harness/main-thread-calls.ts';
import { capture, expect, run as runProgram, until } from '../harness/process.ts';
import { bytesReadFromDisk, cacheCode, dropFromPageCache, limitReads, threadPoolOf } from '../harness/slow-disk.ts';
import { fetchFrom } from '../harness/secured/client-security.ts';

export const title =
  'a consumer, a follower and a timestamp lookup that wait for a slow disk do not block the event loop of the broker';
export const needs = ['kcat', 'slowDisk', 'strace'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 150_000;

/** One topic for each reader, so that none finds its records in the page cache. */
const topics = ['consumed', 'replicated', 'searched'];
const records = 12_000;
const valueOf = (index: number) => `${index}`.padEnd(1_000, '.');
/** At this rate the first read of each reader takes minutes. */
const stalledBytesPerSecond = 64;
const slowBytesPerSecond = 10e6;
const boundMs = 30_000;

function produceRange(bootstrap: string, topic: string, from: number, upTo: number) {
  const lines = Array.from({ length: upTo - from }, (_, index) => `${valueOf(from + index)}\n`).join('');
  return produceLines(bootstrap, topic, lines, { batchRecords: 16, timeoutMs: boundMs });
}

/** Returns the segment and index files of the closed segments of a topic with one partition. */
function closedSegmentFiles(logDir: string, topic: string) {
  const directory = join(logDir, `${topic}-0`);
  const names = readdirSync(directory).filter((name) => /\.(log|index|timeindex)$/.test(name));
  const active = names.toSorted().at(-1)?.split('.')[0] ?? '';
  return names.filter((name) => !name.startsWith(active)).map((name) => join(directory, name));
}

async function pendingReads(cluster: Cluster, id: number) {
  const response = await fetchFrom(cluster.monitor('broker', id), '/metrics', {
    signal: AbortSignal.timeout(boundMs),
  }).catch((error: Error) =>
    Promise.reject(new Error(`broker ${id} does not respond while its disk stalls`, { cause: error })),
  );
  return Number(capture(/^milena_disk_pending_reads\S* (\d+)/m, await response.text()));
}

/** Fills the topics while the follower is down. Returns a time between the two halves of `searched`. */
async function prepare(cluster: Cluster, { follower, bootstrap }: { follower: number; bootstrap: string }) {
  const configs = ['segment.bytes=4194304', 'min.insync.replicas=1'];
  const create = (topic: string, replicas: number) =>
    createTopic(bootstrap, topic, { partitions: 1, replicas, configs });
  await create('replicated', 2);
  await cluster.terminate('broker', follower, boundMs);
  await until('the follower to leave', boundMs, async () => {
    const { stdout } = await runProgram('kcat', ['-b', bootstrap, '-L', '-J']);
    const { brokers }: KcatMetadata = JSON.parse(stdout);
    return brokers.length === 1;
  });
  for (const topic of ['consumed', 'searched', 'tail']) await create(topic, 1);
  await produceRange(bootstrap, 'searched', 0, records / 2);
  await produceRange(bootstrap, 'consumed', 0, records);
  const middleMs = Date.now();
  await produceRange(bootstrap, 'replicated', 0, records);
  await produceRange(bootstrap, 'searched', records / 2, records);
  await produceRange(bootstrap, 'tail', 0, 1);
  return middleMs;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 2 });
  let disk;
  let trace;
  try {
    const leader = cluster.ids('broker')[0]!;
    const follower = cluster.ids('broker')[1]!;
    const bootstrap = cluster.bootstrap.split(',')[0]!;
    const middleMs = await prepare(cluster, { follower, bootstrap });
    const pid = cluster.pid('broker', leader);
    const logDir = join(cluster.data, `broker-${leader}`);
    const oldFiles = topics.flatMap((topic) => closedSegmentFiles(logDir, topic));
    await dropFromPageCache(oldFiles);
    // The main thread also reads pages of the executable and file system metadata, where one page would stall it for a
    // minute. The limit therefore spares the main thread, and strace shows which files that thread reads.
    cacheCode(pid);
    trace = await traceMainThread(pid, oldFiles);
    const before = bytesReadFromDisk(pid);
    disk = limitReads(threadPoolOf(pid), stalledBytesPerSecond);

    cluster.restart('broker', follower);
    await until('the follower to wait for the disk', boundMs, async () => (await pendingReads(cluster, leader)) >= 1);
    const readers = Promise.all([
      readAll(bootstrap, 'consumed', { timeoutMs: 3 * boundMs }),
      runProgram('kcat', ['-b', bootstrap, '-Q', '-m', '60', '-t', `searched:0:${middleMs}`]),
    ]);
    readers.catch(() => undefined);
    await until('all readers to wait for the disk', boundMs, async () => (await pendingReads(cluster, leader)) >= 3);
    const began = performance.now();
    await produceRange(bootstrap, 'tail', 1, 100);
    const tail = await runProgram('kcat', ['-b', bootstrap, '-C', '-t', 'tail', '-o', '99', '-c', '1']);
    expect(tail.stdout.trim() === valueOf(99), 'the consumer at the tail received another record');
    note(`while reads stalled, kcat wrote and read the tail in ${Math.round(performance.now() - began)} ms`);
    expect((await pendingReads(cluster, leader)) >= 3, 'the reads did not stall');

    disk.setLimit(slowBytesPerSecond);
    const [rows, search] = await readers;
    const isIntact = rows.length === records && rows.every(([, , value], index) => value === valueOf(index));
    expect(isIntact, `the consumer received ${rows.length} of ${records} records, or wrong ones`);
    expect(search.stdout.trim().endsWith(`offset ${records / 2}`), `the timestamp lookup returned ${search.stdout}`);
    await cluster.inEveryIsr('replicated', follower, boundMs);
    const total = bytesReadFromDisk(pid) - before;
    note(`the broker read ${total} bytes from disk`);
    expect(total > records * 1_000, 'the records were not read from disk');
    const blocking = await trace.stop();
    expect(blocking.length === 0, `the main thread used old segments:\n${blocking.join('\n')}`);
  } finally {
    disk?.remove();
    trace?.kill();
    await cluster.stop();
  }
}
