import type { MetadataImage, PartitionChangeRecord, PartitionState } from '@milena/metadata';
import { partitionChange } from './partition-change';
import { allPartitions, topicsOf, type SweepStepLimits, type SweptPartition } from './partition-sweep';
import type { PartitionRules } from './partition-rules';

/** Limits of one step: as many elections as Kafka runs per operation, and a few milliseconds of scanning. */
const STEP: SweepStepLimits = { recordsMax: 1_000, partitionsMax: 4_000 };

/** The inputs of one step of preferred leader election. */
export interface PreferredLeadersContext {
  readonly rulesOf: (topic: string) => PartitionRules;
  readonly limits?: SweepStepLimits;
}

interface Balance {
  preferred: number;
  /** Partitions that prefer this broker but are led by another, although this broker could lead them. */
  misplaced: number;
}

/**
 * One pass of automatic leader rebalancing. A broker is imbalanced if more than `percentage` percent of the partitions
 * that prefer it (list it as first replica) are led by other brokers although it could lead them. The pass runs in
 * steps: it first counts all partitions, then runs preferred leader elections for the imbalanced brokers.
 */
export class PreferredLeaders {
  readonly #balances = new Map<number, Balance>();
  readonly #image: MetadataImage;
  #partitions: Iterator<SweptPartition>;
  #phase: 'counting' | 'electing' | 'done' = 'counting';

  /**
   * @param percentage `leader.imbalance.per.broker.percentage`
   * @param skippedBrokerIds Brokers that get no leadership back in this pass.
   */
  constructor(
    image: MetadataImage,
    readonly percentage: number,
    private readonly skippedBrokerIds: Pick<ReadonlySet<number>, 'has'> = new Set(),
  ) {
    this.#image = image;
    this.#partitions = allPartitions(image)[Symbol.iterator]();
  }

  get isDone(): boolean {
    return this.#phase === 'done';
  }

  /** Runs one step and returns its election records; none during the counting phase. */
  step(image: MetadataImage, { rulesOf, limits = STEP }: PreferredLeadersContext): PartitionChangeRecord[] {
    const records: PartitionChangeRecord[] = [];
    const topicNow = topicsOf(image);
    for (let looked = 0; looked < limits.partitionsMax && records.length < limits.recordsMax; looked++) {
      const next = this.#partitions.next();
      if (next.done === true) {
        this.#nextPhase();
        break;
      }
      const { topic, partition } = next.value;
      const before = topicNow(topic.id)?.partition(partition);
      if (before === undefined || prefersLeavingBroker(image, before)) continue;
      const rules = rulesOf(topic.name);
      if (this.#phase === 'counting') this.#count(before, rules);
      else if (isMisplaced(before, rules) && this.#isUnbalanced(before.replicas[0])) {
        const input = { topicId: topic.id, partitionId: partition, before, rules, election: 'PREFERRED' as const };
        const record = partitionChange(input);
        if (record !== undefined) records.push(record);
      }
    }
    return records;
  }

  #nextPhase(): void {
    const isUnbalanced = [...this.#balances.keys()].some((id) => this.#isUnbalanced(id));
    this.#phase = this.#phase === 'counting' && isUnbalanced ? 'electing' : 'done';
    this.#partitions = allPartitions(this.#image)[Symbol.iterator]();
  }

  #count(state: PartitionState, rules: PartitionRules): void {
    const [preferred] = state.replicas;
    if (preferred === undefined || this.skippedBrokerIds.has(preferred)) return;
    const balance = this.#balances.get(preferred) ?? { preferred: 0, misplaced: 0 };
    balance.preferred += 1;
    if (isMisplaced(state, rules)) balance.misplaced += 1;
    this.#balances.set(preferred, balance);
  }

  #isUnbalanced(brokerId: number | undefined): boolean {
    const balance = brokerId === undefined ? undefined : this.#balances.get(brokerId);
    return balance !== undefined && balance.misplaced * 100 > balance.preferred * this.percentage;
  }
}

/** A broker that is being decommissioned gets no leaderships back: it may have been in maintenance mode until then. */
function prefersLeavingBroker(image: MetadataImage, { replicas: [preferred] }: PartitionState): boolean {
  return preferred !== undefined && image.brokerMode(preferred)?.mode === 'DECOMMISSIONING';
}

function isMisplaced({ replicas, isr, leader }: PartitionState, rules: PartitionRules): boolean {
  const [preferred] = replicas;
  if (preferred === undefined || leader === preferred) return false;
  return isr.includes(preferred) && rules.isActive(preferred) && !rules.isInMaintenance(preferred);
}
