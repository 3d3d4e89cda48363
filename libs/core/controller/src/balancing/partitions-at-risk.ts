import type { HostedPartition, MetadataImage } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { MIN_ISR_KEY } from '../partitions/partition-rules';

/** Maximum number of partitions in one list of a restart check. */
const LISTED_MAX = 100;

/**
 * The brokers that have just responded that they are ready, by id, each with the `min.insync.replicas` of its static
 * configuration. The metadata image has neither fact: a killed broker stays in its ISRs until it is fenced.
 */
export type ReadyBrokers = ReadonlyMap<number, number>;

/** A partition that would stop accepting writes with acks=all if a broker stopped. */
export interface PartitionAtRisk {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  /** The members of the ISR that are ready, without the broker that would stop. */
  readonly remainingIsr: readonly number[];
  /** The effective `min.insync.replicas`, at most the number of replicas. */
  readonly minInsyncReplicas: number;
}

/** A number of partitions, and the first 100 of them. */
export interface PartitionsAtRisk {
  readonly count: number;
  readonly partitions: readonly PartitionAtRisk[];
}

/** The partitions that stopping a broker would affect. Each partition is in at most one list. */
export interface PartitionRisks {
  /** Partitions that would have no leader. */
  readonly offline: PartitionsAtRisk;
  /** Partitions that would have a leader, but an ISR smaller than `min.insync.replicas`. */
  readonly underMinIsr: PartitionsAtRisk;
  /**
   * Partitions that would be affected although all their other replicas are in sync, so that waiting does not help:
   * the replication factor is 1, or not above `min.insync.replicas`.
   */
  readonly neverSafe: PartitionsAtRisk;
}

/**
 * Returns the partitions, including those of internal topics, that would go offline or below `min.insync.replicas` if
 * `brokerId` stopped now. Takes time linear in the number of the broker's replicas.
 */
export function partitionsAtRisk(image: MetadataImage, brokerId: number, ready: ReadyBrokers): PartitionRisks {
  const empty = () => ({ count: 0, partitions: [] as PartitionAtRisk[] });
  const risks = { offline: empty(), underMinIsr: empty(), neverSafe: empty() };
  const minIsrOf = minIsrRule(image, ready);
  for (const hosted of image.hostedPartitions(brokerId, 'isr')) {
    const { replicas, isr, leader } = hosted.state;
    // A partition without a leader is offline whether or not the broker stops.
    if (leader === NO_NODE) continue;
    const remainingIsr = isr.filter((id) => id !== brokerId && ready.has(id));
    const minInsyncReplicas = minIsrOf(hosted);
    if (remainingIsr.length >= minInsyncReplicas) continue;
    const avoidable = remainingIsr.length === 0 ? risks.offline : risks.underMinIsr;
    const list = remainingIsr.length === replicas.length - 1 ? risks.neverSafe : avoidable;
    list.count += 1;
    if (list.partitions.length === LISTED_MAX) continue;
    const { topic, partition } = hosted;
    list.partitions.push({ topic: topic.name, partition, replicas, remainingIsr, minInsyncReplicas });
  }
  return risks;
}

/**
 * Returns a function that gives a partition's effective `min.insync.replicas`. The leader applies its own value, and
 * any member of the ISR may become the leader, so the highest value among them counts.
 */
function minIsrRule(image: MetadataImage, ready: ReadyBrokers): (hosted: HostedPartition) => number {
  const dynamic = (name: string) => image.configValue({ type: 'BROKER', name }, MIN_ISR_KEY);
  const defaults = new Map([...ready].map(([id, own]) => [id, Number(dynamic(`${id}`) ?? dynamic('') ?? own)]));
  return ({ topic, state }) => {
    const ofTopic = image.configValue({ type: 'TOPIC', name: topic.name }, MIN_ISR_KEY);
    const value = ofTopic === undefined ? Math.max(...state.isr.map((id) => defaults.get(id) ?? 1)) : Number(ofTopic);
    return Math.min(value, state.replicas.length);
  };
}
