import type { MetadataImage, MetadataRecord, PartitionState } from '@milena/metadata';
import { topicPartitionName, type MachineLookup, type TopicPartition } from '@milena/model';
import type { World } from '../world';

/**
 * Checks MA1: the replicas that a partition has, or will have after its reassignment, are on different machines. It uses the
 * machines on which the brokers really run, not those that they have registered.
 */
export class MachinePlacement {
  /** The assignments that the operator has requested. */
  readonly #manual: { readonly name: string; readonly replicas: readonly number[] }[] = [];

  constructor(
    private readonly world: World,
    private readonly machineOf: MachineLookup,
  ) {}

  /** Allows these replicas to share a machine until `checkAll`. Call it before the operator assigns them. */
  assignedManually(partition: TopicPartition, replicas: readonly number[]): void {
    this.#manual.push({ name: topicPartitionName(partition), replicas });
  }

  /** Checks the partitions that a committed batch has changed. */
  committed(records: readonly MetadataRecord[], after: MetadataImage): void {
    for (const record of records) {
      if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') continue;
      const topic = after.topicById(record.topicId);
      const state = topic?.partition(record.partitionId);
      if (topic === undefined || state === undefined) continue;
      const name = topicPartitionName({ topic: topic.name, partition: record.partitionId });
      this.#check(name, state);
      if (state.isr.length > 1 && this.#machineCount(state.isr) === 1)
        this.world.mark('an ISR of several brokers was on one machine');
      if (record.replicas?.some((id) => after.broker(id)?.fenced === true) === true)
        this.world.mark('replicas were assigned while a machine was down');
    }
  }

  /** Checks every partition. Call it after a balance, which must have repaired the manual assignments. */
  checkAll(image: MetadataImage): void {
    this.#manual.length = 0;
    for (const topic of image.topics()) {
      [...topic.partitions()].forEach((state, partition) => this.#check(`${topic.name}-${partition}`, state));
    }
  }

  #check(name: string, { replicas, removingReplicas }: PartitionState): void {
    const target = replicas.filter((id) => !removingReplicas.includes(id));
    const isAllowed = (id: number): boolean => {
      const together = target.filter((other) => this.machineOf(other) === this.machineOf(id));
      const isRequested = ({ replicas: requested }: { replicas: readonly number[] }) =>
        together.every((each) => requested.includes(each));
      return together.length === 1 || this.#manual.some((each) => each.name === name && isRequested(each));
    };
    if (target.every(isAllowed)) return;
    const text = `${name} has replicas ${target.join()} on ${target.map(this.machineOf).join()}`;
    this.world.report('MA1 no two replicas on one machine', text);
  }

  #machineCount(brokerIds: readonly number[]): number {
    return new Set(brokerIds.map(this.machineOf)).size;
  }
}
