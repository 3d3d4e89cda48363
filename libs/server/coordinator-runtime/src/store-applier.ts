import type { KeyedBytes } from '@milena/model';
import { BackgroundTask, type Logger, type TaskPlatform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import { compactPages, needsCompaction, type CompactPagesOptions } from './compact-pages';
import type { CoordinatorStore } from './coordinator-store';
import { isPrefixOfLog, LOG_BEGINNING, positionBefore, watchLog } from './log-position';
import { readRecordChunk } from './record-chunk';
import type { ImageAt } from './standby-image';
import { emptyManifest, manifestAfter, type StoreManifest } from './store-manifest';
import { encodePages, pageRecords, pagesChecksum } from './store-page';

/** Delay for batching committed records before they are stored. A restart replays that much of the log very quickly. */
const APPLY_DELAY_MS = 1000;

export interface StoreApplierOptions<Image> extends TaskPlatform, Pick<CompactPagesOptions, 'supersedingKey'> {
  readonly emptyImage: Image;
  readonly replay: (image: Image, entries: readonly KeyedBytes[]) => Image;
  readonly partition: Pick<Partition, 'topicPartition' | 'topicId' | 'log' | 'readableEnd'>;
  readonly store: CoordinatorStore;
  readonly logger: Logger;
  /** Resolves when a previous replica of the same partition has been deleted from the store. */
  readonly after: Promise<void>;
  /** `log.dir.stall.timeout.ms`: for how long `load` waits for one read of the store. */
  readonly stallTimeoutMs: number;
}

/**
 * Copies one partition's records into the broker's store once they and their transactions are committed, on leaders and
 * followers, so that a restart need not replay the entire log. Operations run one at a time. A store that is
 * unavailable or does not match the log only makes loading slower.
 */
export class StoreApplier<Image> {
  readonly #task: BackgroundTask;
  #work: Promise<void>;
  /** The manifest in the store; undefined at first and after any failure, when it must be read and checked again. */
  #manifest: StoreManifest | undefined;
  /** Set when a page was found corrupt or missing, until the stored state has been deleted. */
  #isCorrupt = false;
  readonly #isCancelled = (): boolean => this.#task.isClosed;

  constructor(private readonly options: StoreApplierOptions<Image>) {
    this.#work = options.after;
    this.#task = new BackgroundTask(options, {
      name: 'coordinator-store-apply',
      run: () => this.#enqueue(() => this.#apply()),
    });
  }

  /** Schedules storing the records committed since the last call. */
  committed(): void {
    this.#task.trigger(APPLY_DELAY_MS);
  }

  /**
   * Loads the stored image, awaiting `pause` between reads. The image is empty if the store has none that is intact and
   * matches the log, if the applier is closed meanwhile, or if the store stalls: it may be on another disk than the log.
   */
  async load(pause: () => Promise<void>): Promise<ImageAt<Image>> {
    const { emptyImage, timers, stallTimeoutMs, logger, partition } = this.options;
    const loaded = await new Promise<ImageAt<Image> | undefined>((resolve, reject) => {
      let isAbandoned = false;
      const abandon = (): void => {
        isAbandoned = true;
        logger.warn('coordinator store is busy or stalled; loading from the full log', { ...partition.topicPartition });
        resolve(undefined);
      };
      let timer = timers.after(stallTimeoutMs, abandon);
      const onProgress = async (): Promise<void> => {
        timer.cancel();
        await pause();
        if (!isAbandoned) timer = timers.after(stallTimeoutMs, abandon);
      };
      this.#enqueue(async () => resolve(isAbandoned ? undefined : await this.#read(onProgress)))
        .finally(() => timer.cancel())
        .catch(reject);
    });
    // Repair the store or bring it up to date, even if no record is ever committed again.
    this.committed();
    return loaded ?? { image: emptyImage, ...LOG_BEGINNING };
  }

  /** Stops and deletes the partition's stored state, after its replica was removed from this broker. */
  async deleteStoredState(): Promise<void> {
    this.#task.close();
    await this.#enqueue(async () => {
      await this.options.store.deletePartition(this.#index);
    });
  }

  /** Stops the applier. Resolves when the store call in progress has finished. */
  close(): Promise<void> {
    this.#task.close();
    return this.#work;
  }

  get #index(): number {
    return this.options.partition.topicPartition.partition;
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#work = this.#work.then(work);
    return this.#work;
  }

  async #apply(): Promise<void> {
    if (this.#task.isClosed) return;
    const stored = await this.#usableManifest();
    this.#manifest = stored === 'none' ? await this.#reset() : stored;
    if (this.#manifest === undefined) return this.#task.fail('the coordinator store is unavailable');
    // A fixed end, so that continuous commits cannot postpone compaction.
    const upTo = this.options.partition.readableEnd('committed');
    while (this.#manifest !== undefined && !this.#isCancelled()) {
      if (this.#manifest.nextOffset < upTo) this.#manifest = await this.#append(this.#manifest);
      else if (needsCompaction(this.#manifest)) this.#manifest = await this.#compact(this.#manifest);
      else return;
    }
  }

  /** Stores the next chunk of the log. Returns the new manifest; undefined on failure. */
  async #append(before: StoreManifest): Promise<StoreManifest | undefined> {
    const { partition, store, logger } = this.options;
    const from = before.nextOffset;
    const upTo = partition.readableEnd('committed');
    const { integrity } = partition.log;
    // Corruption can have hidden an abort from the transaction indexes. The repair triggers the next attempt.
    if (from >= upTo || integrity.hasStaleState || integrity.corruptRanges().length > 0) return undefined;
    const hasChanged = watchLog(partition);
    const chunk = await readRecordChunk(partition.log, { from, upTo, isStable: true });
    if (this.#task.isClosed) return undefined;
    if (hasChanged()) return this.#append(before);
    // The log may have been truncated since the previous chunk.
    if (!isPrefixOfLog(partition.log, before)) return undefined;
    if (!chunk.ok) {
      const facts = { ...partition.topicPartition, error: chunk.error.message };
      logger.error(
        'failed to read records for the coordinator store; retrying when the high watermark advances',
        facts,
      );
      this.#task.fail(chunk.error.message);
      return undefined;
    }
    const { entries, nextOffset } = chunk.value;
    if (nextOffset <= from) return undefined;
    const records = entries.filter((entry) => 'key' in entry);
    const change = { removed: [], added: encodePages(before.nextPage, records) };
    const after = { ...manifestAfter(before, change), ...positionBefore(partition.log, nextOffset) };
    if (await store.write(this.#index, change, after)) return after;
    this.#task.fail('failed to write to the coordinator store');
    return undefined;
  }

  async #compact(before: StoreManifest): Promise<StoreManifest | undefined> {
    const { store, supersedingKey } = this.options;
    const options = { store, supersedingKey, partition: this.#index, isCancelled: this.#isCancelled };
    const after = await compactPages(options, before);
    if (typeof after !== 'string') return after;
    if (after === 'corrupt') this.#foundCorrupt();
    this.#task.fail(`failed to compact the coordinator store: ${after}`);
    return undefined;
  }

  /** Empties the partition's stored state. Pages without a manifest may be left from an interrupted deletion. */
  async #reset(): Promise<StoreManifest | undefined> {
    if (!(await this.options.store.deletePartition(this.#index, this.#isCancelled))) return undefined;
    this.#isCorrupt = false;
    return emptyManifest(this.options.partition.topicId);
  }

  /** Returns the manifest to continue from: 'none' if there is no usable state, undefined if the store is unavailable. */
  async #usableManifest(): Promise<StoreManifest | 'none' | undefined> {
    const { partition, store, logger } = this.options;
    if (this.#isCorrupt) return 'none';
    if (this.#manifest !== undefined && isPrefixOfLog(partition.log, this.#manifest)) return this.#manifest;
    const stored = await store.manifest(this.#index);
    if (stored === undefined || stored === 'none') return stored;
    if (stored !== 'unreadable' && this.#matchesLog(stored)) return stored;
    logger.info('discarding stored coordinator state that does not match the log; rebuilding it from the log', {
      ...partition.topicPartition,
      ...(stored === 'unreadable' ? { reason: 'corrupt, or another format version' } : { offset: stored.nextOffset }),
    });
    return 'none';
  }

  #matchesLog(stored: StoreManifest): boolean {
    const { log, topicId } = this.options.partition;
    // If the log cleaner has overtaken the store, it may have removed tombstones of records that the store still has.
    const isOvertaken = stored.nextOffset < Math.max(log.firstDirtyOffset, log.logStartOffset);
    return stored.topicId === topicId && !isOvertaken && isPrefixOfLog(log, stored);
  }

  #foundCorrupt(): void {
    const { logger, partition } = this.options;
    logger.warn('stored coordinator state is corrupt; rebuilding it from the log', { ...partition.topicPartition });
    this.#isCorrupt = true;
    this.committed();
  }

  async #read(pause: () => Promise<void>): Promise<ImageAt<Image> | undefined> {
    const { store, emptyImage, replay } = this.options;
    const manifest = await this.#usableManifest();
    if (manifest === undefined || manifest === 'none') return undefined;
    let image = emptyImage;
    let checksum = 0;
    const result = await store.scan(this.#index, { from: 0, isCancelled: this.#isCancelled, pause }, (page) => {
      image = replay(image, pageRecords(page));
      checksum ^= pagesChecksum([page]);
      return true;
    });
    if (result === 'interrupted') return undefined;
    if (result === 'done' && checksum === manifest.checksum) {
      return { image, nextOffset: manifest.nextOffset, epoch: manifest.epoch, truncations: manifest.truncations };
    }
    this.#foundCorrupt();
    return undefined;
  }
}
