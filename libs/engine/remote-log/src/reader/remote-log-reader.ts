import type { LogFetch, RemoteReader, RemoteSearch, TieredLog } from '@milena/log-store';
import {
  failure,
  invariant,
  success,
  type Offset,
  type RemoteLogState,
  type Result,
  type TopicPartition,
  type Uuid,
} from '@milena/model';
import { BackgroundTask, RateLimitedWarning } from '@milena/platform';
import { isObjectLost, type RemoteError } from '../remote-result';
import type { Block } from './block';
import { BlockCache } from './block-cache';
import { IndexCache } from './index-cache';
import { LoadQueue } from './load-queue';
import type { LoadFacts } from './partition-blocks';
import { PartitionReader } from './partition-reader';
import { ReadAhead } from './read-ahead';
import { ReadMetrics } from './read-metrics';
import type { RemoteLogReaderOptions } from './reader-options';
import { RemoteCatalog, type ReadResult } from './remote-catalog';

const EXPIRY_INTERVAL_MS = 10_000;
/** A block that has not been read for this time leaves the cache, so that an idle broker has no memory in use. */
const BLOCK_TTL_MS = 60_000;
/** The default of Kafka's internal key `remote.log.index.file.cache.ttl.ms`. */
const INDEX_TTL_MS = 15 * 60_000;
/** How long a response that is being sent waits for records that were evicted. */
const RELOAD_MS = 30_000;
/** Indexes and manifests take at most this share of `remote.log.cache.bytes`, in addition to it. */
const INDEX_SHARE_MAX = 1 / 4;
const CLOSED = failure('KAFKA_STORAGE_ERROR', 'the broker is shutting down');

/** The last failure to read the remote log of a partition. */
export interface RemoteReadError extends RemoteError {
  readonly topicId: Uuid;
  readonly topicPartition: TopicPartition;
  /** Milliseconds since 1970. */
  readonly timeMs: number;
}

/** Reads the remote logs of a broker's partitions, through one bounded cache of verified records (decision 86). */
export class RemoteLogReader implements RemoteReader {
  readonly #partitions = new Map<TieredLog, PartitionReader>();
  readonly #abort = new AbortController();
  readonly #metrics: ReadMetrics;
  readonly #cache: BlockCache;
  readonly #indexes: IndexCache;
  readonly #queue: LoadQueue;
  readonly #readAhead: ReadAhead;
  readonly #failed: RateLimitedWarning;
  readonly #expiry: BackgroundTask;

  constructor(private readonly options: RemoteLogReaderOptions) {
    const { clock, logger, meter, settings } = options;
    this.#metrics = new ReadMetrics(options);
    this.#cache = new BlockCache(options, this.#metrics.waitedSeconds);
    this.#indexes = new IndexCache(clock, () =>
      Math.min(settings().indexCacheBytes, INDEX_SHARE_MAX * settings().cacheBytes),
    );
    this.#queue = new LoadQueue(options);
    this.#readAhead = new ReadAhead(options);
    this.#expiry = new BackgroundTask(options, { name: 'remote-read-cache-expiry', run: () => this.#expire() });
    const monotonicMs = (): number => clock.monotonicMs();
    const message = 'failed to read from the remote log';
    this.#failed = new RateLimitedWarning({ logger, monotonicMs, message, linesMax: 10, intervalMs: 10_000 });
    meter.gauge('milena_remote_read_cache_bytes', 'Memory of the caches for reads from the object store.', () => [
      { labels: { cache: 'records' }, value: this.#cache.bytes },
      { labels: { cache: 'indexes' }, value: this.#indexes.bytes },
    ]);
    meter.gauge(
      'milena_remote_read_pending_loads',
      'Downloads that wait because remote.log.reader.threads are in flight.',
      () => this.#queue.pending,
    );
  }

  stateOf({ topicId, topicPartition }: TieredLog): RemoteLogState | undefined {
    return topicId === undefined ? undefined : this.options.stateOf(topicId, topicPartition.partition);
  }

  read(log: TieredLog, read: LogFetch): ReturnType<RemoteReader['read']> {
    return this.#readerOf(log)?.read(read) ?? { kind: 'failed', error: CLOSED.error };
  }

  async olderUntil(log: TieredLog, timestamp: number, search: RemoteSearch): Promise<Result<Offset>> {
    return this.#readerOf(log)?.search(search, (catalog) => catalog.olderUntil(timestamp, search.from)) ?? CLOSED;
  }

  async newest(log: TieredLog, search: RemoteSearch): ReturnType<RemoteReader['newest']> {
    return this.#readerOf(log)?.search(search, (catalog) => catalog.newest(search.from)) ?? CLOSED;
  }

  /**
   * Yields the last error of each partition that has one. An error ends when its records have been read or deleted, or
   * when no read has failed there for 15 minutes.
   */
  *errors(): Generator<RemoteReadError> {
    for (const [log, { blocks }] of this.#partitions) {
      blocks.failures.expire(this.stateOf(log)?.startOffset ?? Infinity);
      const { latest } = blocks.failures;
      const { topicId, topicPartition } = log;
      if (latest === undefined || topicId === undefined || log.unusable !== undefined) continue;
      yield { topicId, topicPartition, ...latest.error, timeMs: latest.timeMs };
    }
  }

  /** Aborts the downloads, and fails all reads. */
  close(): void {
    this.#abort.abort();
    this.#expiry.close();
    this.#queue.close();
    this.#cache.close();
    for (const reader of this.#partitions.values()) reader.close();
    this.#partitions.clear();
  }

  /** Returns undefined after `close`. */
  #readerOf(log: TieredLog): PartitionReader | undefined {
    if (this.#abort.signal.aborted) return undefined;
    const known = this.#partitions.get(log);
    // The records at an offset change only if tiering was off during an unclean election, which truncates the log.
    if (known?.truncations === log.truncations) return known;
    const reader = this.#createReader(log);
    this.#partitions.set(log, reader);
    known?.close();
    this.#expiry.trigger(EXPIRY_INTERVAL_MS);
    return reader;
  }

  #createReader(log: TieredLog): PartitionReader {
    const { clock, timers, tracer, store } = this.options;
    const { topicId, topicPartition } = log;
    invariant(topicId !== undefined, 'a log with remote records has a topic id', { ...topicPartition });
    const access = { store, partition: { topicId, partition: topicPartition.partition }, signal: this.#abort.signal };
    const catalog = new RemoteCatalog(access, this.#indexes, () => this.stateOf(log));
    const shared = { clock, timers, tracer, cache: this.#cache, queue: this.#queue, readAhead: this.#readAhead };
    return new PartitionReader(
      { ...shared, log, access, catalog, onLoaded: (outcome, facts) => this.#report(log, outcome, facts) },
      { touch: (block) => this.#cache.touch(block), load: (at) => this.#reload(log, at) },
    );
  }

  async #reload(log: TieredLog, at: Offset): Promise<Result<Block>> {
    const deadlineMs = this.options.clock.monotonicMs() + RELOAD_MS;
    for (;;) {
      const found = log.unusable === undefined ? this.#readerOf(log)?.blocks.get(at) : undefined;
      if (found === undefined) return log.unusable ?? CLOSED;
      if (found.kind === 'downloaded') return success(found);
      const waited = await found.wait(deadlineMs);
      if (!waited.ok) return waited;
    }
  }

  #report(log: TieredLog, outcome: ReadResult<unknown>, { from, bytes, startMs }: LoadFacts): void {
    const { tracer } = this.options;
    const { topic, partition } = log.topicPartition;
    // Retention may delete records while they are being downloaded.
    const isDeleted = from < (this.stateOf(log)?.startOffset ?? Infinity);
    const error = outcome.ok || isDeleted || this.#abort.signal.aborted ? undefined : outcome.error;
    this.#metrics.count(topic, { bytes, isFailed: error !== undefined });
    if (error !== undefined)
      this.#failed.log(() => ({ topic, partition, offset: from, kind: error.kind, reason: error.message }));
    if (error !== undefined && isObjectLost(error) && log.topicId !== undefined)
      this.options.onObjectLost(log.topicId, partition);
    if (!tracer.admits('RemoteRead')) return;
    const attributes = {
      'messaging.destination.name': topic,
      'messaging.destination.partition.id': `${partition}`,
      'messaging.kafka.offset': from,
      'milena.bytes': bytes,
    };
    tracer.startSpan('read remote log', { startMs, attributes }).end(error?.kind);
  }

  #expire(): void {
    const nowMs = this.options.clock.monotonicMs();
    this.#cache.expire(nowMs - BLOCK_TTL_MS);
    this.#indexes.expire(nowMs - INDEX_TTL_MS);
    this.#metrics.expire();
    for (const [log, reader] of this.#partitions) {
      reader.blocks.failures.expire(this.stateOf(log)?.startOffset ?? Infinity);
      if (!reader.isIdle && log.unusable === undefined) continue;
      this.#partitions.delete(log);
      reader.close();
    }
    if (this.#partitions.size > 0 || this.#indexes.bytes > 0) this.#expiry.trigger(EXPIRY_INTERVAL_MS);
  }
}
