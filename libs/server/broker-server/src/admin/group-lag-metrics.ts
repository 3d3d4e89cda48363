import { BrokerPeers } from '@milena/broker-lifecycle';
import { brokerAdminRpcs, hasCurrentOffsets, type Plain } from '@milena/cluster-protocol';
import type { BrokerContext } from '@milena/kafka-apis';
import {
  lagByTopic,
  missedRecords,
  NO_NODE,
  partitionLag,
  topicPartitionName,
  type ReadableOffsets,
  type TopicPartition,
} from '@milena/model';
import type { Connector, MetricSample } from '@milena/platform';
import type { GroupOffset } from '@milena/proto/broker/broker_admin';
import type { BrokerModule } from '@milena/replica-manager';
import { groupPositions } from './admin-groups';

/** How long a scrape waits for the positions of share groups, and then for each response of a partition leader. */
const TIMEOUT_MS = 1_000;
/** Maximum number of partitions that a broker describes in one response. */
const PARTITIONS_PER_REQUEST = 10_000;

const GAUGES = {
  kafka_consumergroup_lag: 'Lag of a group in a partition, in records; NaN if unknown.',
  kafka_consumergroup_lag_sum: 'Lag of a group in a topic, in records; NaN if that of a partition is unknown.',
  milena_consumergroup_missed_records: 'Records of a topic that were deleted before a group reached them.',
};

type Samples = Record<keyof typeof GAUGES, MetricSample[]>;
type Positions = ReadonlyMap<string, readonly Plain<GroupOffset>[]>;
type Broker = Pick<BrokerContext, 'groups' | 'image' | 'shares' | 'platform' | 'nodeId' | 'replicaLogs' | 'config'>;

/**
 * The lag gauges of the groups that this broker coordinates. Each scrape queries the partition leaders, because this broker
 * may have no replica of a partition, or one that is behind.
 */
export class GroupLagMetrics implements BrokerModule {
  readonly observer = undefined;
  readonly closesAfterReplicas = false;
  readonly #peers: BrokerPeers;
  #samples = samplesOf(new Map(), new Map());
  /** Concurrent scrapes share one refresh. */
  #refreshing: Promise<void> | undefined;

  constructor(
    private readonly broker: Broker,
    connector: Connector,
  ) {
    const { config, image, platform } = broker;
    this.#peers = new BrokerPeers({ connector, config, image }, 'group lag');
    for (const [name, help] of Object.entries(GAUGES))
      platform.meter.gauge(name, help, () => this.#samples[name as keyof Samples]);
    platform.meter.beforeScrape(
      Object.keys(GAUGES),
      () => (this.#refreshing ??= this.#refresh().finally(() => (this.#refreshing = undefined))),
    );
  }

  start(): void {}

  apply(): void {}

  close(): void {
    this.#peers.close();
  }

  async #refresh(): Promise<void> {
    const positions = await positionsOfGroups(this.broker);
    this.#samples = samplesOf(positions, await leaderLogs(this.broker, this.#peers, positions));
  }
}

/** The positions of a share group come from other brokers. A group whose positions are late is left out. */
async function positionsOfGroups(broker: Broker): Promise<Positions> {
  const { groups } = await broker.groups.listGroups({ states: [], types: [] });
  const positions = new Map<string, readonly Plain<GroupOffset>[]>();
  let isLate = false;
  async function read(listed: typeof groups): Promise<void> {
    for (const { groupId } of listed) {
      const found = await groupPositions(broker, groupId);
      if (isLate) return;
      if (found.ok) positions.set(groupId, found.value);
    }
  }
  await read(groups.filter(({ type }) => type !== 'share'));
  await new Promise<void>((resolve, reject) => {
    const timer = broker.platform.timers.after(TIMEOUT_MS, resolve);
    read(groups.filter(({ type }) => type === 'share'))
      .finally(() => timer.cancel())
      .then(resolve, reject);
  });
  isLate = true;
  return positions;
}

async function leaderLogs(broker: Broker, peers: BrokerPeers, positions: Positions) {
  const image = broker.image();
  const byLeader = new Map<number, Map<string, TopicPartition>>();
  for (const { topicPartition: at } of [...positions.values()].flat()) {
    const leader = image.topicByName(at.topic)?.partition(at.partition)?.leader ?? NO_NODE;
    if (leader === NO_NODE) continue;
    byLeader.set(leader, (byLeader.get(leader) ?? new Map<string, TopicPartition>()).set(topicPartitionName(at), at));
  }
  async function logsAt(leader: number, led: readonly TopicPartition[]) {
    if (leader === broker.nodeId) return led.flatMap((at) => broker.replicaLogs.find(at) ?? []);
    const logs = [];
    for (let from = 0; from < led.length; from += PARTITIONS_PER_REQUEST) {
      const request = { partitions: led.slice(from, from + PARTITIONS_PER_REQUEST) };
      const response = await peers.call(leader, brokerAdminRpcs.describeReplicaLogs, request, {
        timeoutMs: TIMEOUT_MS,
      });
      if (!response.ok) break;
      logs.push(response.value.logs);
    }
    return logs.flat();
  }
  const logs = await Promise.all([...byLeader].map(([leader, led]) => logsAt(leader, [...led.values()])));
  const current = logs.flat().filter(hasCurrentOffsets);
  return new Map(current.map((log) => [topicPartitionName(log.topicPartition), log]));
}

/** An unknown lag is NaN: a sum in Prometheus would count a missing series as 0. */
function samplesOf(positions: Positions, logs: ReadonlyMap<string, ReadableOffsets>): Samples {
  const lags: MetricSample[] = [];
  const sums: MetricSample[] = [];
  const missed: MetricSample[] = [];
  for (const [consumergroup, offsets] of positions) {
    const partitions = offsets.map((each) => {
      const log = logs.get(topicPartitionName(each.topicPartition));
      const missedCount = each.isUncommitted === true ? 0 : missedRecords(each, log);
      return { ...each.topicPartition, lag: partitionLag(each, log), missedCount };
    });
    for (const { topic, partition, lag = NaN } of partitions)
      lags.push({ labels: { consumergroup, topic, partition: String(partition) }, value: lag });
    for (const [topic, value = NaN] of lagByTopic(partitions)) sums.push({ labels: { consumergroup, topic }, value });
    for (const [topic, value = NaN] of lagByTopic(partitions.map(({ topic, missedCount: lag }) => ({ topic, lag }))))
      missed.push({ labels: { consumergroup, topic }, value });
  }
  return {
    kafka_consumergroup_lag: lags,
    kafka_consumergroup_lag_sum: sums,
    milena_consumergroup_missed_records: missed,
  };
}
