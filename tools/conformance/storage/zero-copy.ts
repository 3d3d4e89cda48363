import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { batchesIn, flip, HEADER_BYTES, logBytes } from '../harness/bit-rot/segment-bytes.ts';
import type { CaseContext, Note } from '../harness/case-context.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { monitorPage, valueOf } from '../harness/clients/metrics-page.ts';
import { createTopic, milenaJson, type Cluster } from '../harness/cluster.ts';
import { traceMainThread } from '../harness/main-thread-calls.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'consumers and followers get cached records by sendfile, never a flipped bit of an evicted segment, and all records without cachestat';
export const needs = ['kcat', 'python', 'cachestat', 'strace'];
export const tier = 'affected';
export const timeoutMs = 150_000;

const boundMs = 30_000;
const values = Array.from({ length: 8_000 }, (_, index) => `${index}`.padEnd(1_000, '.'));
const topicBytes = values.length * 1_000;

const logOf = (cluster: Cluster) => Buffer.concat(cluster.errors).toString();

async function sentBytes(cluster: Cluster) {
  const { text } = await monitorPage(cluster.monitor('broker', 1), '/metrics');
  const of = (name: string) => valueOf(text, name, { listener: 'PLAINTEXT' }) ?? 0;
  return {
    all: of('kafka_server_socket_server_metrics_outgoing_byte_total'),
    zeroCopy: of('milena_zero_copy_bytes_total'),
  };
}

const assign = ({ bootstrap }: Cluster, topic: string, replicas: string) =>
  milenaJson('topic', 'reassign', topic, `0=${replicas}`, '--wait', '--bootstrap-server', bootstrap);

async function fill(cluster: Cluster, topic: string) {
  const { bootstrap } = cluster;
  await createTopic(bootstrap, topic, { partitions: 1, replicas: 1 });
  await assign(cluster, topic, '1');
  await produceLines(bootstrap, topic, `${values.join('\n')}\n`, { batchRecords: 16, timeoutMs: boundMs });
}

/** Reads all records, and returns the fraction of their bytes that came by sendfile. */
async function consume(cluster: Cluster, topic: string) {
  const before = await sentBytes(cluster);
  const rows = await readAll(cluster.bootstrap, topic, { timeoutMs: boundMs });
  expect(rows.map((row) => row[2]).join() === values.join(), `the consumer got other records than ${topic} has`);
  const after = await sentBytes(cluster);
  expect(after.all - before.all >= topicBytes, `the listener counted only ${after.all - before.all} bytes`);
  return (after.zeroCopy - before.zeroCopy) / topicBytes;
}

/** Adds a follower, and returns the fraction of its bytes that came by sendfile. */
async function catchUp(cluster: Cluster, topic: string) {
  const trace = await traceMainThread(cluster.pid('broker', 1), []);
  try {
    await assign(cluster, topic, '1,2');
    await trace.stop();
  } finally {
    trace.kill();
  }
  const stored = (id: number) => logBytes(join(cluster.data, `broker-${id}`, `${topic}-0`));
  expect(stored(2).equals(stored(1)), 'the follower has other bytes than its leader');
  await assign(cluster, topic, '1');
  return trace.sendfileBytes() / topicBytes;
}

/** The fetches are small, so the kernel has read the corrupt batch ahead before one of them reaches it. */
async function flipInEvictedSegment(cluster: Cluster) {
  const topic = 'flipped';
  await fill(cluster, topic);
  const batches = batchesIn(join(cluster.data, 'broker-1', `${topic}-0`));
  const corrupt = batches[Math.floor(batches.length / 2)]!;
  flip(corrupt, HEADER_BYTES + 500, 1);
  const settings = ['check.crcs=false', 'max.partition.fetch.bytes=50000'].flatMap((each) => ['-X', each]);
  const args = ['-b', cluster.bootstrap, '-C', '-t', topic, '-o', 'beginning', '-q', '-u', '-E', ...settings];
  const kcat = spawn('kcat', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  const closed = once(kcat, 'close');
  const intact = `${values.slice(0, corrupt.baseOffset).join('\n')}\n`;
  let read = '';
  kcat.stdout.on('data', (chunk: Buffer) => (read += chunk.toString()));
  try {
    await until('the consumer to reach the corrupt batch', boundMs, () =>
      logOf(cluster).includes('log segment is corrupt') ? read.length >= intact.length : read.length > intact.length,
    );
  } finally {
    kcat.kill('SIGKILL');
    await closed;
  }
  expect(read === intact, `the consumer got ${read.length - intact.length} bytes from the corrupt batch on`);
}

async function restart(cluster: Cluster, launcher: readonly string[]) {
  await cluster.terminate('broker', 1, boundMs);
  cluster.restart('broker', 1, [], launcher);
  await cluster.isReady('broker', 1, boundMs);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['log.dir.write.buffer.bytes=262144', 'log.scrubber.enable=false'];
  const cluster = await startCluster({ controllers: 1, brokers: 2, set });
  try {
    await fill(cluster, 'cached');
    const written = await consume(cluster, 'cached');
    expect(written > 0.7, `only ${written} of the records that the broker wrote came by sendfile`);
    const followed = await catchUp(cluster, 'cached');
    expect(followed > 0.7, `only ${followed} of the records of a new follower came by sendfile`);
    await flipInEvictedSegment(cluster);

    await restart(cluster, []);
    // The kernel may have evicted the file by now, and each miss would end the trust.
    logBytes(join(cluster.data, 'broker-1', 'cached-0'));
    const unverified = await consume(cluster, 'cached');
    const verified = await consume(cluster, 'cached');
    expect(unverified === 0, 'the broker trusts cached records that it has neither written nor verified');
    expect(verified > 0.7, `only ${verified} of the verified records came by sendfile`);
    note(
      `by sendfile: ${written.toFixed(2)} of the written bytes, ${verified.toFixed(2)} of the verified ones, ${followed.toFixed(2)} of a follower's`,
    );

    const reasons = { EPERM: 'cachestat fails with EPERM', kill: 'ended with SIGSYS' };
    for (const [action, reason] of Object.entries(reasons)) {
      await restart(cluster, [python(), join(import.meta.dirname, '../harness/deny-cachestat.py'), action]);
      await fill(cluster, action);
      expect((await consume(cluster, action)) === 0, `${action}: the broker uses sendfile without cachestat`);
      expect(logOf(cluster).includes(reason), `${action}: the broker has not logged why it copies`);
    }
  } finally {
    await cluster.stop();
  }
}
