import type { GroupEvent, GroupState } from '@milena/groups';
import { consumerLag, type ReadableOffsets, type TopicPartition } from '@milena/model';
import type { Meter, MetricSample } from '@milena/platform';
import type { ActiveCoordinator } from './active-coordinator';

/** The data sources of the group coordinator gauges. */
export interface CoordinatorMetricsSource {
  readonly coordinators: () => Iterable<ActiveCoordinator>;
  /** Returns the offsets of this broker's replica of a partition; undefined if it has none. */
  readonly replicaLog: (topicPartition: TopicPartition) => ReadableOffsets | undefined;
}

/** A group's committed offset for a partition, and its lag if this broker has a replica of the partition. */
interface Progress {
  readonly consumergroup: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly lag: number | undefined;
}

const STATES: readonly GroupState[] = ['Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead'];

/**
 * Registers the group coordinator metrics under Kafka's names, and offset and lag gauges under kafka_exporter's. Lag is
 * reported only for partitions with a local replica, and incomplete sums are omitted. Returns the function that counts
 * events.
 */
export function registerCoordinatorMetrics(
  meter: Meter,
  source: CoordinatorMetricsSource,
): (event: GroupEvent, amount: number) => void {
  registerGroupGauges(meter, source);
  registerProgress(meter, source);
  const counter = (what: string, help: string) =>
    meter.counter(`kafka_server_group_coordinator_metrics_${what}_count_total`, help);
  const counters = {
    'completed rebalance': counter('group_completed_rebalance', 'Number of completed group rebalances.'),
    'offset commit': counter('offset_commit', 'Offsets committed.'),
    'offset expiration': counter('offset_expiration', 'Committed offsets that expired.'),
    'offset deletion': counter('offset_deletion', 'Committed offsets deleted.'),
  };
  return (event, amount) => counters[event].add(amount);
}

function registerGroupGauges(meter: Meter, { coordinators }: CoordinatorMetricsSource): void {
  const prefix = 'kafka_coordinator_group_groupmetadatamanager_num';
  const sum = (of: (coordinator: ActiveCoordinator) => number) => () =>
    [...coordinators()].reduce((total, coordinator) => total + of(coordinator), 0);
  meter.gauge(
    `${prefix}groups`,
    'Number of groups that this broker coordinates.',
    sum(({ committed }) => committed.size),
  );
  meter.gauge(
    `${prefix}offsets`,
    'Number of committed offsets in the groups that this broker coordinates.',
    sum(offsetCount),
  );
  for (const state of STATES) {
    const count = sum(({ groups }) => [...groups.groups].filter((group) => group.state === state).length);
    meter.gauge(
      `${prefix}groups${state.toLowerCase()}`,
      `Number of classic groups in state ${state} that this broker coordinates.`,
      count,
    );
  }
  meter.gauge('kafka_consumergroup_members', 'Number of members in a group.', () => {
    const samples: MetricSample[] = [];
    for (const { groups, committed } of coordinators()) {
      for (const { groupId, members } of groups.groups) {
        samples.push({ labels: { consumergroup: groupId }, value: members.size });
      }
      for (const [groupId, { consumer, streams }] of committed.entries()) {
        const members = (consumer ?? streams)?.members;
        if (members !== undefined) samples.push({ labels: { consumergroup: groupId }, value: members.size });
      }
    }
    return samples;
  });
}

function offsetCount({ committed }: ActiveCoordinator): number {
  let count = 0;
  for (const [, { offsets }] of committed.entries())
    for (const partitions of offsets.values()) count += partitions.size;
  return count;
}

function registerProgress(meter: Meter, source: CoordinatorMetricsSource): void {
  const prefix = 'kafka_consumergroup';
  const offsets = (): readonly Progress[] => progress(source);
  const each = (value: (line: Progress) => number | undefined) => () =>
    offsets().flatMap((line) => perPartition(line, value(line)));
  const summed = (value: (line: Progress) => number | undefined) => () => sums(offsets(), value);
  const offset = (line: Progress): number => line.offset;
  const lag = (line: Progress): number | undefined => line.lag;
  meter.gauge(`${prefix}_current_offset`, 'Offset committed by a group for a partition.', each(offset));
  meter.gauge(`${prefix}_current_offset_sum`, 'Sum of the offsets committed by a group for a topic.', summed(offset));
  meter.gauge(
    `${prefix}_lag`,
    'Consumer lag of a group in records, for partitions with a replica on this broker.',
    each(lag),
  );
  meter.gauge(
    `${prefix}_lag_sum`,
    'Total consumer lag of a group for a topic, if this broker has replicas of all its committed partitions.',
    summed(lag),
  );
}

function progress({ coordinators, replicaLog }: CoordinatorMetricsSource): readonly Progress[] {
  const lines: Progress[] = [];
  for (const { committed } of coordinators()) {
    for (const [consumergroup, { offsets }] of committed.entries()) {
      for (const [topic, partitions] of offsets) {
        for (const [partition, value] of partitions) {
          const offset = Number(value.offset);
          const log = replicaLog({ topic, partition });
          const lag = log === undefined ? undefined : consumerLag(offset, log);
          lines.push({ consumergroup, topic, partition, offset, lag });
        }
      }
    }
  }
  return lines;
}

function perPartition({ consumergroup, topic, partition }: Progress, value: number | undefined): MetricSample[] {
  if (value === undefined) return [];
  return [{ labels: { consumergroup, topic, partition: String(partition) }, value }];
}

/** Sums values by group and topic, omitting sums with an unknown part. */
function sums(lines: readonly Progress[], value: (line: Progress) => number | undefined): readonly MetricSample[] {
  const totals = new Map<string, { readonly labels: MetricSample['labels']; value: number }>();
  for (const line of lines) {
    const { consumergroup, topic } = line;
    const key = `${topic}/${consumergroup}`;
    const total = totals.get(key) ?? { labels: { consumergroup, topic }, value: 0 };
    total.value += value(line) ?? NaN;
    totals.set(key, total);
  }
  return [...totals.values()].filter((total) => !Number.isNaN(total.value));
}
