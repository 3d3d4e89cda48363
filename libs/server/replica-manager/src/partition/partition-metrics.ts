import type { MetadataImage } from '@milena/metadata';
import type { Meter, MetricSample } from '@milena/platform';
import type { HostedPartitions } from './hosted-partitions';
import type { Partition } from './partition';

/** The state from which the partition gauges are computed. */
export interface PartitionMetricsSource {
  readonly hosted: HostedPartitions;
  readonly image: () => MetadataImage;
}

/**
 * Registers the per-partition gauges, computed at each scrape: Kafka's (kafka.log:type=Log,
 * kafka.cluster:type=Partition) and kafka_exporter's. Log gauges cover every local replica. The others cover only the
 * partitions that this broker leads, so that each appears once per cluster.
 */
export function registerPartitionMetrics(meter: Meter, source: PartitionMetricsSource): void {
  const perPartition = (
    name: string,
    help: string,
    read: (partition: Partition) => number | boolean | undefined,
  ): void => meter.gauge(name, help, () => samples(source.hosted, read));
  const log = (name: string, help: string, read: (log: Partition['log']) => number): void =>
    perPartition(`kafka_log_log_${name}`, help, (partition) => read(partition.log));
  log('size', 'Size of the partition log on disk, in bytes.', ({ sizeInBytes }) => sizeInBytes);
  log('logstartoffset', 'Log start offset of the replica.', ({ logStartOffset }) => logStartOffset);
  log(
    'logendoffset',
    'Log end offset of the replica: the offset of the next record.',
    ({ logEndOffset }) => logEndOffset,
  );
  log('numlogsegments', 'Number of segments in the partition log.', ({ segmentCount }) => segmentCount);

  const cluster = (name: string, help: string, read: (state: LeaderState) => number | boolean): void =>
    perPartition(`kafka_cluster_partition_${name}`, help, (partition) =>
      partition.leaderState === undefined ? undefined : read(partition.leaderState),
    );
  cluster('replicascount', 'Number of replicas of the partition.', ({ replicas }) => replicas.length);
  cluster('insyncreplicascount', 'Number of in-sync replicas of the partition.', ({ isr }) => isr.length);
  cluster(
    'underreplicated',
    '1 if the partition has a replica that is not in the ISR, otherwise 0.',
    ({ isr, replicas }) => isr.length < replicas.length,
  );
  cluster('underminisr', '1 if the ISR is smaller than min.insync.replicas, otherwise 0.', (state) => !state.hasMinIsr);
  cluster(
    'atminisr',
    '1 if the ISR size equals min.insync.replicas, otherwise 0.',
    (state) => state.isr.length === state.effectiveMinIsr,
  );
  perPartition(
    'kafka_cluster_partition_laststableoffsetlag',
    'Records between the last stable offset and the high watermark, which read_committed consumers cannot read yet.',
    (partition) => partition.leaderState && partition.highWatermark - partition.readableEnd('committed'),
  );

  const exported = (name: string, help: string, read: (led: LedPartition) => number | boolean): void =>
    perPartition(`kafka_topic_partition_${name}`, help, (partition) => {
      const state = partition.leaderState;
      return state === undefined ? undefined : read({ partition, state });
    });
  exported('current_offset', 'High watermark of the partition.', ({ partition }) => partition.highWatermark);
  exported('oldest_offset', 'Log start offset of the partition.', ({ partition }) => partition.log.logStartOffset);
  exported('leader', 'Node id of the partition leader.', ({ partition }) => partition.leader.leaderId);
  exported('replicas', 'Number of replicas of the partition.', ({ state }) => state.replicas.length);
  exported('in_sync_replica', 'Number of in-sync replicas of the partition.', ({ state }) => state.isr.length);
  exported(
    'leader_is_preferred',
    '1 if the preferred (first) replica is the leader, otherwise 0.',
    ({ partition, state }) => state.replicas[0] === partition.leader.leaderId,
  );
  exported(
    'under_replicated_partition',
    '1 if the partition has a replica that is not in the ISR, otherwise 0.',
    ({ state }) => state.isr.length < state.replicas.length,
  );
  meter.gauge(
    'kafka_topic_partitions',
    'Number of partitions of the topic, reported by the leader of partition 0.',
    () => partitionCounts(source),
  );
}

function partitionCounts({ hosted, image }: PartitionMetricsSource): MetricSample[] {
  const reported: MetricSample[] = [];
  for (const { topicPartition, leaderState } of hosted.all()) {
    if (topicPartition.partition !== 0 || leaderState === undefined) continue;
    const topic = image().topicByName(topicPartition.topic);
    if (topic !== undefined) reported.push({ labels: { topic: topic.name }, value: topic.partitionCount });
  }
  return reported;
}

type LeaderState = NonNullable<Partition['leaderState']>;

interface LedPartition {
  readonly partition: Partition;
  readonly state: LeaderState;
}

function samples(
  hosted: HostedPartitions,
  read: (partition: Partition) => number | boolean | undefined,
): readonly MetricSample[] {
  const found: MetricSample[] = [];
  for (const partition of hosted.all()) {
    const value = read(partition);
    const { topic, partition: index } = partition.topicPartition;
    if (value !== undefined) found.push({ labels: { topic, partition: `${index}` }, value: Number(value) });
  }
  return found;
}
