// What both clusters are asked, by one program around librdkafka: each load gives its figures by name.
import { setTimeout as delay } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { recordClient } from '../../conformance/harness/prerequisites.mjs';
import { run } from '../../conformance/harness/process.mjs';

export const partitions = 6;
const kib = 1024;
const oneByOne = ['linger.ms=0', 'batch.num.messages=1'];
const idleSeconds = 5;
const removalMs = 300;
const withinMs = 150_000;
/** How many were made for loads. */
let topics = 0;

/** `count`, behind the size or the partitions, have to come through: less would pass for speed. */
async function client(peer, ...args) {
  const before = peer.cpuSeconds;
  const { stdout } = await run(recordClient(), [...args, ...peer.clientKeys], { timeoutMs: withinMs });
  const figures = JSON.parse(stdout);
  const count = Number(args[4]);
  if (figures.records < count) throw new Error(`${peer.name}: ${figures.records} of ${count} records came through`);
  return { ...figures, seconds: figures.us / 1e6, cpu: peer.cpuSeconds - before };
}

export async function produce(peer, topic, { size = kib, count, set = /** @type {string[]} */ ([]) }) {
  const acks = `acks=${peer.pids.length > 1 ? 'all' : '1'}`;
  return client(peer, 'produce', peer.bootstrap, topic, `${size}`, `${count}`, acks, ...set);
}

/** A consumer whose queue is full asks nothing for a second, which is no broker's time. */
const roomyQueue = ['queued.min.messages=10000000', 'queued.max.messages.kbytes=2000000'];

export const consume = (peer, topic, count) =>
  client(peer, 'consume', peer.bootstrap, topic, `${partitions}`, `${count}`, ...roomyQueue);

/**
 * Runs `load` with a topic that is there for it alone. Its files go afterwards, so that the next load writes to the same pages of
 * memory: those that a virtual machine touches first cost several times as much.
 */
export async function withTopic(peer, config, load) {
  const topic = `load-${(topics += 1)}`;
  const admin = new Kafka({ brokers: peer.bootstrap.split(','), logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  try {
    const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }));
    await admin.createTopics({ topics: [{ topic, configEntries }], waitForLeaders: false });
    // Who writes first waits for the leaders.
    await produce(peer, topic, { count: 20 * partitions, set: ['sticky.partitioning.linger.ms=0'] });
    const figures = await load(topic);
    await admin.deleteTopics({ topics: [topic] });
    await delay(removalMs);
    return figures;
  } finally {
    await admin.disconnect();
  }
}

const rates = (name, { seconds, cpu }, bytes) => ({
  [`${name}, MB/s`]: bytes / 1e6 / seconds,
  [`${name}, processor s/GB`]: cpu / (bytes / 1e9),
});

/** The first record that a new cluster takes. */
export const firstRecord = (peer) => produce(peer, 'first', { count: 1 });

/** Records of 1 KiB written and read again, then requests with one small record each. */
export const single = (peer) =>
  withTopic(peer, {}, async (topic) => {
    const [count, few] = [500_000, 30_000];
    const written = await produce(peer, topic, { count, set: ['linger.ms=5'] });
    const read = await consume(peer, topic, count);
    const small = await produce(peer, topic, { size: 100, count: few, set: oneByOne });
    return {
      ...rates('produce 1 KiB, one replica', written, count * kib),
      ...rates('consume what is hot', read, count * kib),
      'requests of one record of 100 B, 1/s': few / small.seconds,
    };
  });

/** Requests that are answered only when their record is on the disk. */
export const synced = (peer) =>
  withTopic(peer, { 'flush.messages': '1' }, async (topic) => {
    const count = 4_000;
    const { seconds } = await produce(peer, topic, { count, set: [...oneByOne, 'sticky.partitioning.linger.ms=0'] });
    return { 'requests with flush.messages=1, 1/s': count / seconds };
  });

/** Records of 1 KiB to three replicas. */
export const replicated = (peer) =>
  withTopic(peer, {}, async (topic) => {
    const count = 250_000;
    const written = await produce(peer, topic, { count, set: ['linger.ms=5'] });
    return {
      ...rates('produce 1 KiB, three replicas, acks=all', written, count * kib),
      'cluster of three after that, MiB': peer.memoryMib,
    };
  });

/** How long an acknowledgement takes at a rate that both can hold. */
export async function acknowledged(peer, topic) {
  const rate = 500;
  await produce(peer, topic, { count: 1 }); // who writes first waits for the topic
  const slow = await produce(peer, topic, { count: 4 * rate, set: ['linger.ms=0', `rate=${rate}`] });
  return {
    [`acknowledged at ${rate}/s, p50 ms`]: slow.p50 / 1e3,
    [`acknowledged at ${rate}/s, p99 ms`]: slow.p99 / 1e3,
    [`acknowledged at ${rate}/s, p99.9 ms`]: slow.p999 / 1e3,
  };
}

/** What a cluster takes that nobody asks anything. */
export async function idle(peer) {
  const before = peer.cpuSeconds;
  await delay(idleSeconds * 1e3);
  return {
    'idle cluster of three, % of a processor': (100 * (peer.cpuSeconds - before)) / idleSeconds,
    'idle cluster of three, MiB': peer.memoryMib,
  };
}
