import type { Counter, Meter } from '@milena/platform';
import type { HostedPartitions } from '../partition/hosted-partitions';
import type { Partition } from '../partition/partition';
import type { ProducePurgatory } from '../produce/produce-purgatory';

/** The state from which the replica manager gauges are computed. */
export interface ReplicaMetricsSource {
  readonly hosted: HostedPartitions;
  readonly pendingAcks: ProducePurgatory;
}

/** Counters of proposed ISR shrinks and expansions. */
export type IsrChangeCounters = Readonly<Record<'shrink' | 'expand', Counter>>;

/** Registers the replica manager metrics under Kafka's names, so that existing dashboards work. */
export function registerReplicaMetrics(meter: Meter, { hosted, pendingAcks }: ReplicaMetricsSource): IsrChangeCounters {
  const count = (matches: (partition: Partition) => boolean) => (): number => {
    let matching = 0;
    for (const partition of hosted.all()) if (matches(partition)) matching += 1;
    return matching;
  };
  const name = (what: string): string => `kafka_server_replicamanager_${what}`;
  meter.gauge(name('partitioncount'), 'Number of partitions with a replica on this broker.', () => hosted.size);
  meter.gauge(name('leadercount'), 'Number of partitions that this broker leads.', count(isLed));
  meter.gauge(
    name('underreplicatedpartitions'),
    'Number of partitions led by this broker that have a replica outside the ISR.',
    count(isUnderReplicated),
  );
  meter.gauge(
    name('underminisrpartitioncount'),
    'Number of partitions led by this broker whose ISR is smaller than min.insync.replicas.',
    count(isUnderMin),
  );
  meter.gauge(
    name('atminisrpartitioncount'),
    'Number of partitions led by this broker whose ISR size equals min.insync.replicas.',
    count(isAtMin),
  );
  meter.gauge(
    name('offlinereplicacount'),
    'Number of replicas on this broker whose log failed, or that were elected leader with records missing.',
    count(({ role }) => role !== 'leader' && role !== 'follower'),
  );
  const purgatory = 'kafka_server_delayedoperationpurgatory_purgatorysize';
  meter.gauge(purgatory, 'Number of produce requests waiting for replication or an fsync.', () => [
    { labels: { delayedOperation: 'Produce' }, value: pendingAcks.size },
  ]);
  return {
    shrink: meter.counter(name('isrshrinks_total'), 'Number of ISR shrinks that this broker proposed.'),
    expand: meter.counter(name('isrexpands_total'), 'Number of ISR expansions that this broker proposed.'),
  };
}

function isLed({ role }: Partition): boolean {
  return role === 'leader';
}

function isUnderReplicated({ leaderState }: Partition): boolean {
  return leaderState !== undefined && leaderState.isr.length < leaderState.replicas.length;
}

function isAtMin({ leaderState }: Partition): boolean {
  return leaderState !== undefined && leaderState.isr.length === leaderState.effectiveMinIsr;
}

function isUnderMin({ leaderState }: Partition): boolean {
  return leaderState !== undefined && !leaderState.hasMinIsr;
}
