import type { ErrorName } from '@milena/model';
import type { Partition, PartitionObserver } from '@milena/replica-manager';
import type { Coordination, Coordinator } from './coordination';
import { CoordinatorPartition } from './coordinator-partition';
import { CoordinatorStore } from './coordinator-store';

/** This broker's replicas of one coordinator topic. */
export class CoordinatorPartitions<
  Image extends { readonly size: number },
  Active extends Coordinator<Image>,
> implements PartitionObserver {
  readonly #byIndex = new Map<
    number,
    { readonly partition: Partition; readonly coordinated: CoordinatorPartition<Image, Active> }
  >();
  /** Pending deletions of removed replicas from the store, by partition. */
  readonly #leaving = new Map<number, Promise<void>>();
  #store: CoordinatorStore | undefined;
  #hasLookedForStrays = false;

  constructor(
    private readonly coordination: Coordination<Image, Active>,
    /** The store's directory, which must not be used for anything else. */
    private readonly storeDir: string,
  ) {}

  /** Creates the store. Must be called before any replica is added. */
  start(): void {
    this.#store = new CoordinatorStore({ ...this.coordination.platform, dir: this.storeDir });
  }

  get isLoading(): boolean {
    for (const { coordinated } of this.#byIndex.values()) {
      if (coordinated.coordinator === 'COORDINATOR_LOAD_IN_PROGRESS') return true;
    }
    return false;
  }

  /** Returns the active coordinator of a partition, or NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS. */
  coordinator(index: number): Active | ErrorName {
    return this.#byIndex.get(index)?.coordinated.coordinator ?? 'NOT_COORDINATOR';
  }

  /** Iterates over the active coordinators, in the order in which their partitions were added. */
  *active(): Iterable<Active> {
    for (const { coordinated } of this.#byIndex.values()) {
      const { coordinator } = coordinated;
      if (typeof coordinator !== 'string') yield coordinator;
    }
  }

  /** Runs `action` on the coordinator of every partition that this broker leads: now, or when it has loaded. */
  whenLoaded(action: (coordinator: Active) => void): void {
    for (const { coordinated } of this.#byIndex.values()) coordinated.whenLoaded(action);
  }

  roleChanged(partition: Partition): void {
    if (partition.topicPartition.topic !== this.coordination.topic || this.#store === undefined) return;
    const index = partition.topicPartition.partition;
    let known = this.#byIndex.get(index);
    if (known?.partition !== partition) {
      const after = this.#leaving.get(index) ?? Promise.resolve();
      const options = { store: this.#store, after };
      known = { partition, coordinated: new CoordinatorPartition(this.coordination, partition, options) };
      this.#byIndex.set(index, known);
    }
    known.coordinated.roleChanged();
  }

  committed(partition: Partition): void {
    if (partition.topicPartition.topic !== this.coordination.topic) return;
    this.#of(partition)?.committed();
  }

  removed(partition: Partition): void {
    if (partition.topicPartition.topic !== this.coordination.topic) return;
    const index = partition.topicPartition.partition;
    const leaving = this.#of(partition)?.removed();
    if (leaving === undefined) return;
    this.#byIndex.delete(index);
    this.#leave(index, leaving);
  }

  /** Makes the next replica of a partition wait until the previous one has been deleted from the store. */
  #leave(index: number, leaving: Promise<unknown>): void {
    const left = leaving.then(() => {
      if (this.#leaving.get(index) === left) this.#leaving.delete(index);
    });
    this.#leaving.set(index, left);
  }

  /**
   * Deletes the stored state of partitions that were moved away while the broker was down. Call after all replicas have
   * been added.
   */
  deleteStrayState(): void {
    if (this.#hasLookedForStrays) return;
    this.#hasLookedForStrays = true;
    void this.#store?.partitions().then((retained = []) => {
      for (const index of retained) {
        const isHere = this.#byIndex.has(index) || this.#leaving.has(index);
        const leaving = isHere ? undefined : this.#store?.deletePartition(index);
        if (leaving !== undefined) this.#leave(index, leaving);
      }
    });
  }

  /** Stops all coordinators. Resolves when the store is closed. */
  async stop(): Promise<void> {
    const ending = [...this.#byIndex.values()].map(({ coordinated }) => coordinated.close());
    this.#byIndex.clear();
    await Promise.all([...ending, ...this.#leaving.values()]);
    await this.#store?.close();
    this.#store = undefined;
  }

  #of(partition: Partition): CoordinatorPartition<Image, Active> | undefined {
    const known = this.#byIndex.get(partition.topicPartition.partition);
    return known?.partition === partition ? known.coordinated : undefined;
  }
}
