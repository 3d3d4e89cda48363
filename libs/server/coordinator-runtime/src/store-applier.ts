import type { KeyedBytes } from '@milena/coordinator';
import type { Logger, Timer, Timers } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import type { AppliedUpTo, CoordinatorStore } from './coordinator-store';
import type { ImageAt } from './kept-image';
import { isBeginningOf, LOG_BEGINNING, positionBefore, type LogPosition } from './log-position';
import { readRecordChunk } from './record-chunk';

/** Committed records are taken in together after this time: what a restart has to read of the log besides is read in no time. */
const GATHER_MS = 1000;

/** What an applier is made from. */
export interface StoreApplierOptions<Image> {
  readonly emptyImage: Image;
  readonly replay: (image: Image, entries: readonly KeyedBytes[]) => Image;
  readonly partition: Partition;
  readonly store: CoordinatorStore;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Settles when a former replica of the same partition has left the store. */
  readonly after: Promise<void>;
}

/**
 * Takes the records of one partition into the broker's store once they and their transactions are committed, on leader and
 * followers alike, so that a broker that starts again need not read the whole log. One thing at a time; a store that is not
 * there or does not fit the log only costs time.
 */
export class StoreApplier<Image> {
  #work: Promise<void>;
  #timer: Timer | undefined;
  #applied: AppliedUpTo | undefined;
  #isClosed = false;

  constructor(private readonly options: StoreApplierOptions<Image>) {
    this.#work = options.after;
  }

  /** The high watermark moved. */
  committed(): void {
    if (this.#timer !== undefined || this.#isClosed) return;
    this.#timer = this.options.timers.after(GATHER_MS, () => {
      this.#timer = undefined;
      void this.#inTurn(() => this.#apply());
    });
  }

  /** The state as the store has it; nothing when it has none, or none that fits the log. */
  async load(): Promise<ImageAt<Image>> {
    let loaded: ImageAt<Image> = { image: this.options.emptyImage, ...LOG_BEGINNING };
    await this.#inTurn(async () => {
      loaded = (await this.#read()) ?? loaded;
    });
    return loaded;
  }

  /** The broker has no replica of the partition any more. */
  async forget(): Promise<void> {
    this.#stop();
    await this.#inTurn(async () => {
      await this.options.store.forget(this.#index);
    });
  }

  /** Ends; resolves when nothing is under way any more. */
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

  #inTurn(work: () => Promise<void>): Promise<void> {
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
        logger.error('records were not taken into the coordinator store', facts);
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

  /** Where to go on; undefined while there is no store. What does not fit the log is forgotten. */
  async #position(): Promise<LogPosition | undefined> {
    const { partition, store, logger } = this.options;
    const applied = this.#applied ?? (await store.applied(this.#index));
    if (applied === undefined) return undefined;
    const isOfThisTopic = applied !== 'none' && applied.topicId === partition.topicId;
    if (isOfThisTopic && isBeginningOf(partition.log, applied)) return applied;
    if (applied !== 'none') {
      logger.info('what is kept of a partition is not its log any more', { ...partition.topicPartition, ...applied });
    }
    this.#applied = undefined;
    // Also without a mark: what a former replica left may not be gone yet, and would be taken for this one's.
    return (await store.forget(this.#index)) ? LOG_BEGINNING : undefined;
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
