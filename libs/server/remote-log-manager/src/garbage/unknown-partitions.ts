import { remoteStorageBroker, storeGeneration, type MetadataImage } from '@milena/metadata';
import type { Clock, ObjectStore } from '@milena/platform';
import type { StoreOwnership } from '../store/store-ownership';
import { visitUnknownObjects } from '../store/visit-unknown-objects';

export interface UnknownPartitionsOptions {
  readonly clock: Clock;
  readonly nodeId: number;
  readonly store: ObjectStore;
  readonly ownership: Pick<StoreOwnership, 'mayWrite'>;
  readonly image: () => MetadataImage;
  /** The time between two listings while there are such objects or a listing fails, and otherwise. */
  readonly intervalMs: { readonly min: number; readonly max: number };
  readonly signal: AbortSignal;
}

/**
 * Measures the objects of partitions that have no remote log in the metadata, if this broker does the cluster-wide work.
 * A restore or a take-over leaves them behind. They are never deleted: a missing record is no proof of a deletion.
 */
export class UnknownPartitions {
  /** The size of the objects in bytes, by topic id. */
  sizes: ReadonlyMap<string, number> = new Map();
  #dueMs = -Infinity;
  #generation = 0;
  #isRunning = false;

  constructor(private readonly options: UnknownPartitionsOptions) {}

  /** Lists the objects if that is due, unless an earlier call is still doing so. */
  async measureIfDue(): Promise<void> {
    const { clock, image, nodeId, ownership, intervalMs } = this.options;
    if (this.#isRunning) return;
    // A restore copies the objects before it creates their topics.
    if (remoteStorageBroker(image()) !== nodeId || image().restore?.isComplete === false) {
      this.sizes = new Map();
      this.#dueMs = -Infinity;
      return;
    }
    const generation = storeGeneration(image());
    if (!ownership.mayWrite || (clock.monotonicMs() < this.#dueMs && generation === this.#generation)) return;
    this.#isRunning = true;
    const sizes = await this.#measure();
    this.#isRunning = false;
    this.sizes = sizes ?? this.sizes;
    this.#generation = generation;
    this.#dueMs = clock.monotonicMs() + (sizes?.size === 0 ? intervalMs.max : intervalMs.min);
  }

  /** Returns undefined if a listing fails. */
  async #measure(): Promise<ReadonlyMap<string, number> | undefined> {
    const sizes = new Map<string, number>();
    const listed = await visitUnknownObjects(this.options, ({ topicId }, sizeBytes) => {
      sizes.set(topicId, (sizes.get(topicId) ?? 0) + sizeBytes);
      return false;
    });
    return listed.ok ? sizes : undefined;
  }
}
