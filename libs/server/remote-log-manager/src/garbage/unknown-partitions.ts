import { remoteStorageBroker, storeGeneration, type MetadataImage } from '@milena/metadata';
import type { Clock, ObjectStore } from '@milena/platform';
import { parseObjectKey, partitionPrefix, TOPICS_PREFIX, type ParsedKey } from '@milena/remote-log';
import type { StoreOwnership } from '../store/store-ownership';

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
    const { store, signal, image } = this.options;
    const before = image();
    const isKnown = ({ topicId, partition }: ParsedKey): boolean =>
      [before, image()].some(
        (each) => each.remoteLog(topicId, partition) !== undefined || each.remoteTombstones.has(topicId),
      );
    const sizes = new Map<string, number>();
    for (let after: string | undefined, hasMore = true; hasMore;) {
      const page = await store.list(TOPICS_PREFIX, after, signal);
      if (!page.ok) return undefined;
      for (const { key, sizeBytes } of page.value.objects) {
        const object = parseObjectKey(key);
        // Names begin with a digit, so the next page skips the rest of a known partition.
        after = object !== undefined && isKnown(object) ? `${partitionPrefix(object)}z` : key;
        if (object !== undefined && !isKnown(object))
          sizes.set(object.topicId, (sizes.get(object.topicId) ?? 0) + sizeBytes);
      }
      ({ hasMore } = page.value);
    }
    return sizes;
  }
}
