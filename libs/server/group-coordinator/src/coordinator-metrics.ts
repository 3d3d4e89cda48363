import type { GroupEvent, GroupState } from '@milena/groups';
import type { Meter, MetricSample } from '@milena/platform';
import type { ActiveCoordinator } from './active-coordinator';

/** The data sources of the group coordinator gauges. */
export interface CoordinatorMetricsSource {
  readonly coordinators: () => Iterable<ActiveCoordinator>;
}

const STATES: readonly GroupState[] = ['Empty', 'PreparingRebalance', 'CompletingRebalance', 'Stable', 'Dead'];

/**
 * Registers the group coordinator metrics under Kafka's names, and the offset gauges under kafka_exporter's. Returns the
 * function that counts events.
 */
export function registerCoordinatorMetrics(
  meter: Meter,
  source: CoordinatorMetricsSource,
): (event: GroupEvent, amount: number) => void {
  registerGroupGauges(meter, source);
  registerOffsetGauges(meter, source);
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

function registerOffsetGauges(meter: Meter, { coordinators }: CoordinatorMetricsSource): void {
  const topics = () =>
    [...coordinators()]
      .flatMap(({ committed }) => [...committed.entries()])
      .flatMap(([consumergroup, { offsets }]) =>
        [...offsets].map(([topic, partitions]) => ({ labels: { consumergroup, topic }, partitions })),
      );
  meter.gauge('kafka_consumergroup_current_offset', 'Offset committed by a group for a partition.', () =>
    topics().flatMap(({ labels, partitions }) =>
      [...partitions].map(([partition, { offset }]) => ({
        labels: { ...labels, partition: String(partition) },
        value: Number(offset),
      })),
    ),
  );
  meter.gauge('kafka_consumergroup_current_offset_sum', 'Sum of the offsets committed by a group for a topic.', () =>
    topics().map(({ labels, partitions }) => ({
      labels,
      value: partitions.reduce((sum, { offset }) => sum + Number(offset), 0),
    })),
  );
}
