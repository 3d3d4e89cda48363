import type { KeyedBytes } from '@milena/coordinator';
import type { Logger, Timer, Timers } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import type { AppliedUpTo, CoordinatorStore } from './coordinator-store';
import type { ImageAt } from './standby-image';
import { isPrefixOfLog, LOG_BEGINNING, positionBefore, type LogPosition } from './log-position';
import { readRecordChunk } from './record-chunk';

/** Delay for batching committed records before they are stored. A restart replays that much of the log very quickly. */
const APPLY_DELAY_MS = 1000;

export interface StoreApplierOptions<Image> {
  readonly emptyImage: Image;
  readonly replay: (image: Image, entries: readonly KeyedBytes[]) => Image;
  readonly partition: Partition;
  readonly store: CoordinatorStore;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Resolves when a previous replica of the same partition has been deleted from the store. */
  readonly after: Promise<void>;
}

/**
 * Copies one partition's records into the broker's store once they and their transactions are committed, on leaders and
 * followers, so that a restart need not replay the entire log. Operations run one at a time. A store that is
 * unavailable or does not match the log only makes loading slower.
 */
export class StoreApplier<Image> {
  #work: Promise<void>;
  #timer: Timer | undefined;
  #applied: AppliedUpTo | undefined;
  #isClosed = false;

  constructor(private readonly options: StoreApplierOptions<Image>) {
    this.#work = options.after;
  }

  /** Schedules storing the records committed since the last call. */
  committed(): void {
    if (this.#timer !== undefined || this.#isClosed) return;
    this.#timer = this.options.timers.after(APPLY_DELAY_MS, () => {
      this.#timer = undefined;
      void this.#enqueue(() => this.#apply());
    });
  }

  /** Loads the stored image. It is empty if the store has none or it does not match the log. */
  async load(): Promise<ImageAt<Image>> {
    let loaded: ImageAt<Image> = { image: this.options.emptyImage, ...LOG_BEGINNING };
    await this.#enqueue(async () => {
      loaded = (await this.#read()) ?? loaded;
    });
    return loaded;
  }

  /** Stops and deletes the partition's stored state, after its replica was removed from this broker. */
  async deleteStoredState(): Promise<void> {
    this.#stop();
    await this.#enqueue(async () => {
      await this.options.store.deletePartition(this.#index);
    });
  }

  /** Stops the applier. Resolves when the operation in progress has finished. */
  close(): Promise<void> {
    this.#stop();
    return this.#work;
  }

  #stop(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  get #index(): number {
    return this.options.partition.topicPartition.partition;
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#work = this.#work.then(work);
    return this.#work;
  }

  async #apply(): Promise<void> {
    const { partition, store, logger } = this.options;
    let from = (await this.#position())?.nextOffset;
    while (from !== undefined && !this.#isClosed) {
      const upTo = partition.readableEnd('committed');
      if (from >= upTo) return;
      const chunk = readRecordChunk(partition.log, { from, upTo, isStable: true });
      if (!chunk.ok) {
        const facts = { ...partition.topicPartition, error: chunk.error.message };
        logger.error(
          'failed to read records for the coordinator store; retrying when the high watermark advances',
          facts,
        );
        return;
      }
      const { entries, nextOffset } = chunk.value;
      const records = entries.filter((entry) => 'key' in entry);
      if (nextOffset <= from) return;
      const applied = { topicId: partition.topicId, ...positionBefore(partition.log, nextOffset) };
      const isDone = await store.apply(this.#index, records, applied);
      this.#applied = isDone ? applied : undefined;
      from = isDone ? nextOffset : undefined;
    }
  }

  /**
   * Returns the position to continue from; undefined if the store is unavailable. Deletes stored state that does not
   * match the log.
   */
  async #position(): Promise<LogPosition | undefined> {
    const { partition, store, logger } = this.options;
    const applied = this.#applied ?? (await store.applied(this.#index));
    if (applied === undefined) return undefined;
    const isOfThisTopic = applied !== 'none' && applied.topicId === partition.topicId;
    if (isOfThisTopic && isPrefixOfLog(partition.log, applied)) return applied;
    if (applied !== 'none') {
      logger.info('discarding stored coordinator state that does not match the log; rebuilding it from the log', {
        ...partition.topicPartition,
        ...applied,
      });
    }
    this.#applied = undefined;
    // Delete even without an applied position: leftovers of a previous replica would be mistaken for this one's.
    return (await store.deletePartition(this.#index)) ? LOG_BEGINNING : undefined;
  }

  async #read(): Promise<ImageAt<Image> | undefined> {
    const { store, emptyImage, replay } = this.options;
    const position = await this.#position();
    if (position === undefined || position === LOG_BEGINNING) return undefined;
    let image = emptyImage;
    let after: Buffer | undefined;
    for (;;) {
      const page = await store.page(this.#index, after);
      if (page === undefined) return undefined;
      const last = page.at(-1);
      if (last === undefined) return { image, nextOffset: position.nextOffset, epoch: position.epoch };
      image = replay(image, page);
      after = last.key;
    }
  }
}
