// Group coordinator failover time: three brokers and one `__consumer_offsets` partition, so one coordinator has all
// groups. Measured from the kill to the first successful OffsetFetch at another broker. For comparison, also measures a
// cluster that has lost its coordinator state stores and must replay the topic.
// COORDINATOR_FAILOVER_ROUNDS (5)
// COORDINATOR_FAILOVER_GROUPS (10000): with 100 offsets each
// COORDINATOR_FAILOVER_TIMES (1): how often each offset is committed
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { startCluster } from '../conformance/harness/cluster.mjs';
import { footprint } from '../conformance/harness/footprint.mjs';
import { unmet } from '../conformance/harness/prerequisites.mjs';
import { spread, until } from '../conformance/harness/process.mjs';
import { RecordingKafkaClient } from '../conformance/harness/differential/kafka-protocol/recording-kafka-client.mjs';

const rounds = Number(process.env.COORDINATOR_FAILOVER_ROUNDS ?? '5');
const groups = Number(process.env.COORDINATOR_FAILOVER_GROUPS ?? '10000');
const times = Number(process.env.COORDINATOR_FAILOVER_TIMES ?? '1');
const partitions = 100;
const callers = 4;
const topic = 'events';
const topicOfOffsets = '__consumer_offsets';
const settings = ['offsets.topic.num.partitions=1', 'group.initial.rebalance.delay.ms=0'];

export const title = `failover of a coordinator with ${groups * partitions} committed offsets, each written ${times} times, ${rounds} rounds`;

const nameOf = (group) => `group-${group}`;
const offsetOf = (group, partition) => group * partitions + partition;

/** Connections to the brokers by ID, each opened on first use after a start. */
class Brokers {
  #asked = new Map();

  constructor(cluster) {
    this.cluster = cluster;
  }

  at(id) {
    if (!this.#asked.has(id))
      this.#asked.set(id, new RecordingKafkaClient(this.cluster.listener('broker', id, 'PLAINTEXT'), ''));
    return this.#asked.get(id);
  }

  async coordinator() {
    return until('a coordinator', 60_000, async () => {
      const request = { CoordinatorType: 0, CoordinatorKeys: [nameOf(0)] };
      const { Coordinators } = await this.at(this.cluster.ids('broker')[0]).ask('FindCoordinator', 4, request);
      return Coordinators?.[0]?.ErrorCode === 0 ? Coordinators[0].NodeID : undefined;
    });
  }

  /** Waits until a broker returns the last offset that a group committed. */
  async fetched(ids, group) {
    const wanted = [{ Topic: topic, Partitions: [partitions - 1] }];
    for (;;) {
      for (const id of ids) {
        const { ErrorCode, Topics } = await this.at(id).ask('OffsetFetch', 7, { Group: nameOf(group), Topics: wanted });
        if (ErrorCode !== 0) continue;
        const { Offset } = Topics[0].Partitions[0];
        if (Offset === offsetOf(group, partitions - 1)) return;
        throw new Error(`${nameOf(group)} was told ${Offset}`);
      }
    }
  }

  close() {
    for (const broker of this.#asked.values()) broker.close();
    this.#asked.clear();
  }
}

/** Commits every offset, some groups at a time. */
async function fill(cluster, coordinator) {
  const address = cluster.listener('broker', coordinator, 'PLAINTEXT');
  const fillFrom = async (first) => {
    const broker = new RecordingKafkaClient(address, '');
    for (let commit = first; commit < groups * times; commit += callers) {
      const group = commit % groups;
      const committed = Array.from({ length: partitions }, (_, Partition) => {
        return { Partition, Offset: offsetOf(group, Partition), LeaderEpoch: -1, Metadata: '' };
      });
      const Topics = [{ Topic: topic, Partitions: committed }];
      await until(`${nameOf(group)} to commit`, 30_000, async () => {
        const answer = await broker.ask('OffsetCommit', 7, { Group: nameOf(group), Generation: -1, Topics });
        return answer.Topics?.[0].Partitions.every(({ ErrorCode }) => ErrorCode === 0) === true;
      });
    }
    broker.close();
  };
  await Promise.all(Array.from({ length: callers }, (_, first) => fillFrom(first)));
}

function memory(cluster) {
  return cluster.ids('broker').map((id) => `${Math.round(footprint(cluster.pid('broker', id)).rssMib)} MiB`);
}

/** Kills the coordinator and returns the ms until another broker responds. */
async function failOver(cluster, brokers, round) {
  const coordinator = await brokers.coordinator();
  const others = cluster.ids('broker').filter((id) => id !== coordinator);
  await Promise.all(others.map((id) => brokers.at(id).ask('ApiVersions', 0)));
  const began = performance.now();
  cluster.signal('broker', coordinator, 'SIGKILL');
  await brokers.fetched(others, (round * 997) % groups);
  const tookMs = performance.now() - began;
  await cluster.exited('broker', coordinator, 5_000);
  cluster.restart('broker', coordinator);
  await cluster.isReady('broker', coordinator, 60_000);
  await cluster.inEveryIsr(topicOfOffsets, coordinator, 60_000);
  return tookMs;
}

/** Kills all brokers, deletes the files `removed` and restarts them. Returns the ms until offsets can be fetched. */
async function startAgain(cluster, brokers, removed) {
  const ids = cluster.ids('broker');
  brokers.close();
  for (const id of ids) await cluster.kill9('broker', id);
  for (const id of ids)
    for (const name of removed) rmSync(join(cluster.data, `broker-${id}`, name), { recursive: true });
  const began = performance.now();
  for (const id of ids) cluster.restart('broker', id);
  await Promise.all(ids.map((id) => cluster.isReady('broker', id, 60_000)));
  await brokers.fetched(ids, 0);
  return Math.round(performance.now() - began);
}

export async function run(print) {
  const missing = await unmet(['rawClient']);
  if (missing !== undefined) return print(`skipped: ${missing}`);
  const cluster = await startCluster({ controllers: 1, brokers: 3, set: settings });
  const brokers = new Brokers(cluster);
  try {
    const admin = new kafkajs.Kafka({ brokers: [cluster.bootstrap.split(',')[0]], logLevel: 0 }).admin();
    await admin.connect();
    await admin.createTopics({ topics: [{ topic, numPartitions: partitions, replicationFactor: 1 }] });
    await admin.disconnect();
    const coordinator = await brokers.coordinator();
    print(`memory of the brokers before: ${memory(cluster).join(', ')}`);
    const began = performance.now();
    await fill(cluster, coordinator);
    print(`committed in ${Math.round((performance.now() - began) / 1000)} s; memory ${memory(cluster).join(', ')}`);
    const tookMs = [];
    for (let round = 0; round < rounds; round += 1) {
      await delay(20_000); // lets a restarted broker load its state
      tookMs.push(await failOver(cluster, brokers, round));
    }
    print(`killed: ${spread(tookMs)}; memory ${memory(cluster).join(', ')}`);
    print(`all killed and started again: ${await startAgain(cluster, brokers, [])} ms`);
    print(`the same without their stores: ${await startAgain(cluster, brokers, ['.coordinator-state'])} ms`);
  } finally {
    brokers.close();
    await cluster.stop();
  }
}
