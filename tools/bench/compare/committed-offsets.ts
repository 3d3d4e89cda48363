// Commits many offsets to one group coordinator and fetches them, for the benchmarks of its restart and failover.
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import type { Cluster } from '../../conformance/harness/cluster.ts';
import { RecordingKafkaClient } from '../../conformance/harness/differential/kafka-protocol/recording-kafka-client.ts';
import { until } from '../../conformance/harness/process.ts';

export const offsetsPerGroup = 100;
/** Settings with which one coordinator has all groups. */
export const oneCoordinator = ['offsets.topic.num.partitions=1', 'group.initial.rebalance.delay.ms=0'];
const callers = 4;
const topic = 'events';

const nameOf = (group: number) => `group-${group}`;
const offsetOf = (group: number, partition: number) => group * offsetsPerGroup + partition;

/** Connections to the brokers by ID, each opened on first use after a start. */
export class Brokers {
  #clients = new Map<number, RecordingKafkaClient>();
  readonly cluster: Cluster;

  constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  at(id: number) {
    if (!this.#clients.has(id))
      this.#clients.set(id, new RecordingKafkaClient(this.cluster.listener('broker', id, 'PLAINTEXT'), ''));
    return this.#clients.get(id)!;
  }

  async coordinator() {
    return until('a coordinator', 60_000, async () => {
      const request = { CoordinatorType: 0, CoordinatorKeys: [nameOf(0)] };
      const { Coordinators } = await this.at(this.cluster.ids('broker')[0]!).request('FindCoordinator', 4, request);
      return Coordinators?.[0]?.ErrorCode === 0 ? Coordinators[0].NodeID : undefined;
    });
  }

  /** Waits until a broker returns the last offset that a group committed. */
  async fetched(ids: readonly number[], group: number, { pauseMs = 0 } = {}) {
    const wanted = [{ Topic: topic, Partitions: [offsetsPerGroup - 1] }];
    for (;;) {
      for (const id of ids) {
        const { ErrorCode, Topics } = await this.at(id).request('OffsetFetch', 7, {
          Group: nameOf(group),
          Topics: wanted,
        });
        if (ErrorCode !== 0) continue;
        const { Offset } = Topics[0].Partitions[0];
        if (Offset === offsetOf(group, offsetsPerGroup - 1)) return;
        throw new Error(`${nameOf(group)} has the wrong offset ${Offset}`);
      }
      if (pauseMs > 0) await delay(pauseMs);
    }
  }

  close() {
    for (const broker of this.#clients.values()) broker.close();
    this.#clients.clear();
  }
}

/** Creates the topic and commits every offset `times` times, some groups at a time. */
export async function commitOffsets(cluster: Cluster, { groups, times }: { groups: number; times: number }) {
  const admin = new kafkajs.Kafka({ brokers: [cluster.bootstrap.split(',')[0]!], logLevel: 0 }).admin();
  await admin.connect();
  await admin.createTopics({ topics: [{ topic, numPartitions: offsetsPerGroup, replicationFactor: 1 }] });
  await admin.disconnect();
  const brokers = new Brokers(cluster);
  const coordinator = await brokers.coordinator().finally(() => brokers.close());
  const address = cluster.listener('broker', coordinator, 'PLAINTEXT');
  const fillFrom = async (first: number) => {
    const broker = new RecordingKafkaClient(address, '');
    for (let commit = first; commit < groups * times; commit += callers) {
      const group = commit % groups;
      const committed = Array.from({ length: offsetsPerGroup }, (_, Partition) => {
        return { Partition, Offset: offsetOf(group, Partition), LeaderEpoch: -1, Metadata: '' };
      });
      const Topics = [{ Topic: topic, Partitions: committed }];
      await until(`${nameOf(group)} to commit`, 30_000, async () => {
        const response = await broker.request('OffsetCommit', 7, { Group: nameOf(group), Generation: -1, Topics });
        return response.Topics?.[0].Partitions.every(({ ErrorCode }) => ErrorCode === 0) === true;
      });
    }
    broker.close();
  };
  await Promise.all(Array.from({ length: callers }, (_, first) => fillFrom(first)));
}
