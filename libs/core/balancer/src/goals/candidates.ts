import type { Broker, Partition } from '../layout';
import type { StepBudget } from '../step-budget';

/**
 * The partitions that each broker could give away. A search continues where the previous one ended, so that it does not
 * pass the same unsuitable partitions again. Entries are never removed: the test of a search must reject stale ones.
 */
export class Candidates {
  readonly #lists = new Map<Broker, { readonly partitions: Partition[]; next: number }>();
  readonly #budget: StepBudget;

  constructor(budget: StepBudget) {
    this.#budget = budget;
  }

  add(broker: Broker, partition: Partition): void {
    const list = this.#lists.get(broker);
    if (list === undefined) this.#lists.set(broker, { partitions: [partition], next: 0 });
    else list.partitions.push(partition);
  }

  find(broker: Broker, suits: (partition: Partition) => boolean): Partition | undefined {
    const list = this.#lists.get(broker);
    if (list === undefined) return undefined;
    const { partitions, next } = list;
    for (let tried = 0; tried < partitions.length; tried++) {
      const position = (next + tried) % partitions.length;
      const partition = partitions[position];
      if (partition === undefined || !suits(partition)) continue;
      list.next = position;
      this.#budget.spend(tried);
      return partition;
    }
    this.#budget.spend(partitions.length);
    return undefined;
  }
}
