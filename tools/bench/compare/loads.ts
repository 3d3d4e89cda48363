// The workloads for both clusters, run by one librdkafka client program. Each returns its results by name.
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { recordClient } from '../../conformance/harness/prerequisites.ts';
import { run } from '../../conformance/harness/process.ts';
import type { Peer, StartPeer } from './peers.ts';
import { note } from './rounds.ts';
import type { Figures } from './workloads.ts';

export const partitions = 6;
const kib = 1024;
const oneByOne = ['linger.ms=0', 'batch.num.messages=1'];
const idleSeconds = 5;
const removalMs = 300;
const withinMs = 150_000;
/** The output of client.c. All times are microseconds; only a producer has the percentiles of its latency, and only a consumer `bytes`. */
export interface ClientFigures {
  records: number;
  bytes: number;
  us: number;
  p50: number;
  p99: number;
  p999: number;
}

/** Number of topics created for workloads so far. */
let topics = 0;

/**
 * Runs the client and checks that all `count` records (`args[4]`) were processed: lost records would look like speed.
 */
async function client(peer: Peer, ...args: string[]) {
  const before = peer.cpuSeconds;
  const { stdout } = await run(recordClient(), [...args, ...peer.clientKeys], { timeoutMs: withinMs });
  const figures: ClientFigures = JSON.parse(stdout);
  const count = Number(args[4]);
  if (figures.records < count) throw new Error(`${peer.name}: ${figures.records} of ${count} records came through`);
  return { ...figures, seconds: figures.us / 1e6, cpu: peer.cpuSeconds - before };
}

export async function produceLoad(
  peer: Peer,
  topic: string,
  { size = kib, count, set = [] }: { size?: number; count: number; set?: readonly string[] },
) {
  const acks = `acks=${peer.pids.length > 1 ? 'all' : '1'}`;
  return client(peer, 'produce', peer.bootstrap, topic, `${size}`, `${count}`, acks, ...set);
}

/** A large queue: with a full one the consumer stops fetching for a second, which would count against the broker. */
export const roomyQueue = ['queued.min.messages=10000000', 'queued.max.messages.kbytes=2000000'];

export const consume = (peer: Peer, topic: string, count: number) =>
  client(peer, 'consume', peer.bootstrap, topic, `${partitions}`, `${count}`, ...roomyQueue);

/**
 * Runs `load` on a topic of its own, then deletes the topic so that the next workload reuses the same memory pages. In
 * a virtual machine, the first access to a page costs several times as much.
 */
export async function withTopic<Result>(
  peer: Peer,
  config: Record<string, string>,
  load: (topic: string) => Promise<Result>,
) {
  const topic = `load-${(topics += 1)}`;
  const admin = new Kafka({ brokers: peer.bootstrap.split(','), logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  try {
    const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }));
    await admin.createTopics({ topics: [{ topic, configEntries }], waitForLeaders: false });
    // The first write waits for leader election, so it is not measured.
    await produceLoad(peer, topic, { count: 20 * partitions, set: ['sticky.partitioning.linger.ms=0'] });
    const figures = await load(topic);
    await admin.deleteTopics({ topics: [topic] });
    await delay(removalMs);
    return figures;
  } finally {
    await admin.disconnect();
  }
}

const rates = (name: string, { seconds, cpu }: { seconds: number; cpu: number }, bytes: number) => ({
  [`${name}, MB/s`]: bytes / 1e6 / seconds,
  [`${name}, CPU s/GB`]: cpu / (bytes / 1e9),
});

/** Wraps a function that starts a cluster, so that it notes the time until the first record is acknowledged. */
export const timingStart =
  (start: StartPeer, figures: Figures): StartPeer =>
  async (nodes, set) => {
    const began = performance.now();
    const peer = await start(nodes, set);
    await produceLoad(peer, 'first', { count: 1 }).catch(async (error: Error) => {
      await peer.stop();
      throw error;
    });
    const name = `time from empty disk to first record, ${nodes} ${nodes > 1 ? 'nodes' : 'node'}, s`;
    note(figures, peer, { [name]: (performance.now() - began) / 1e3 });
    return peer;
  };

/** Records of 1 KiB written and read again, then requests with one small record each. */
export const single = (peer: Peer) =>
  withTopic(peer, {}, async (topic) => {
    const count = 500_000;
    const few = 30_000;
    const written = await produceLoad(peer, topic, { count, set: ['linger.ms=5'] });
    const read = await consume(peer, topic, count);
    const small = await produceLoad(peer, topic, { size: 100, count: few, set: oneByOne });
    return {
      ...rates('produce 1 KiB, one replica', written, count * kib),
      ...rates('consume from page cache', read, count * kib),
      'requests with one 100 B record, 1/s': few / small.seconds,
      'requests with one 100 B record, CPU µs': (small.cpu * 1e6) / few,
    };
  });

/** Produce requests that are acknowledged only after fsync. */
export const synced = (peer: Peer) =>
  withTopic(peer, { 'flush.messages': '1' }, async (topic) => {
    const count = 4_000;
    const { seconds } = await produceLoad(peer, topic, {
      count,
      set: [...oneByOne, 'sticky.partitioning.linger.ms=0'],
    });
    return { 'requests with flush.messages=1, 1/s': count / seconds };
  });

/** Records of 1 KiB to three replicas. */
export const replicated = (peer: Peer) =>
  withTopic(peer, {}, async (topic) => {
    const count = 250_000;
    const written = await produceLoad(peer, topic, { count, set: ['linger.ms=5'] });
    return {
      ...rates('produce 1 KiB, three replicas, acks=all', written, count * kib),
      '3 nodes after producing: memory, MiB': peer.memoryMib,
    };
  });

/** Acknowledgement latency at a low rate. */
export async function acknowledged(peer: Peer, topic: string) {
  const rate = 500;
  await produceLoad(peer, topic, { count: 1 }); // the first write waits for the topic
  const slow = await produceLoad(peer, topic, { count: 4 * rate, set: ['linger.ms=0', `rate=${rate}`] });
  return {
    [`produce latency at ${rate}/s, p50 ms`]: slow.p50 / 1e3,
    [`produce latency at ${rate}/s, p99 ms`]: slow.p99 / 1e3,
    [`produce latency at ${rate}/s, p99.9 ms`]: slow.p999 / 1e3,
  };
}

/** Resource usage of an idle cluster. */
export async function idle(peer: Peer) {
  const before = peer.cpuSeconds;
  await delay(idleSeconds * 1e3);
  return {
    '3 idle nodes: CPU, % of a core': (100 * (peer.cpuSeconds - before)) / idleSeconds,
    '3 idle nodes: memory, MiB': peer.memoryMib,
  };
}
