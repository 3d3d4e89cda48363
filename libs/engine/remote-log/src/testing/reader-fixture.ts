import { crc32c, loadBytes } from '@milena/bytes';
import { awaitFetch, DEFAULT_LOG_CONFIG, type LogFetch, type PartitionLog } from '@milena/log-store';
import { openQueuedLog } from '@milena/log-store/testing';
import {
  offset,
  randomUuid,
  timestampMs,
  ZERO_OFFSET,
  type Offset,
  type RemoteLogState,
  type Result,
} from '@milena/model';
import { noMeter, noTracer, silentLogger, sleep } from '@milena/platform';
import {
  createMemoryDisk,
  createMemoryObjectService,
  createRecordingLogger,
  createSeededRandom,
  createVirtualTime,
} from '@milena/platform/testing';
import { batchesOf, encodeBatch, readBatchHeader } from '@milena/record-batch';
import { stateOfManifest, type Manifest, type RemoteSegment } from '../format/manifest';
import { encodeManifest, encodePage } from '../format/manifest-codec';
import { newObjectName, objectKey, type ObjectKind } from '../format/object-keys';
import { encodeIndex, linkedSegment } from '../format/segment-index';
import { readPage } from '../read-objects';
import type { ReaderSettings } from '../reader/reader-options';
import { RemoteLogReader } from '../reader/remote-log-reader';
import { pageOf, writeManifest } from '../write/write-manifest';
import { writeSegment } from '../write/write-segment';

const URL = 's3://bucket/cluster';
/** The size of a batch from `batch` with the default value. */
export const BATCH_BYTES = 1000;
/** The size of each segment of a quiet partition. */
export const QUIET_BYTES = 140;
/** The broker's default, which only quiet partitions use here. */
const QUIET_SEGMENTS_PER_PAGE = 128;

/** Returns the value of a result that must be a success. */
export function valueOf<T>(result: { readonly ok: true; readonly value: T } | { readonly ok: false }): T {
  if (!result.ok) throw new Error(JSON.stringify(result));
  return result.value;
}

/** A batch with one record. */
export function batch(fields: Partial<Parameters<typeof encodeBatch>[0]> = {}, valueBytes = 930): Buffer {
  const records = [{ value: Buffer.alloc(valueBytes, 1) }];
  return encodeBatch({
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: 0,
    timestamp: timestampMs(1),
    records,
    ...fields,
  });
}

/** A `RemoteLogReader` with an in-memory store, under virtual time. Chunks have four batches, and pages two segments. */
export class ReaderFixture {
  readonly time = createVirtualTime();
  readonly random = createSeededRandom(1);
  readonly topicId = randomUuid((count) => this.random.bytes(count));
  readonly logger = createRecordingLogger();
  readonly service = createMemoryObjectService(this.time.timers);
  readonly store = this.service.open(URL);
  readonly reader: RemoteLogReader;
  readonly partitions: TieredPartition[] = [];
  settings: ReaderSettings;
  /** The reader's downloads of records: their total size, their number, and the most that were in flight at a time. */
  readonly downloads = { bytes: 0, count: 0, inFlight: 0, inFlightMax: 0 };
  /** Returns the current size of the cached records. */
  cachedBytes = (): number => 0;

  constructor(settings: Partial<ReaderSettings> = {}) {
    const limits = {
      cacheBytes: 1_000_000,
      indexCacheBytes: 1e9,
      inFlightMax: 10,
      pendingMax: 100,
      bytesPerSecondMax: 2 ** 63,
    };
    this.settings = { ...limits, ...settings };
    const store = this.service.open(URL);
    const getRange = store.getRange.bind(store);
    const { downloads } = this;
    store.getRange = (key, range, signal) => {
      downloads.bytes += range.length;
      downloads.count += 1;
      downloads.inFlightMax = Math.max(downloads.inFlightMax, (downloads.inFlight += 1));
      return getRange(key, range, signal).finally(() => (downloads.inFlight -= 1));
    };
    this.reader = new RemoteLogReader({
      clock: this.time.clock,
      timers: this.time.timers,
      logger: this.logger,
      tracer: noTracer,
      meter: {
        ...noMeter,
        gauge: (name, _help, read) => {
          if (name.endsWith('cache_bytes'))
            this.cachedBytes = () =>
              [read()].flat().map((each) => (typeof each === 'number' ? each : each.value))[0] ?? 0;
        },
      },
      store,
      settings: () => this.settings,
      stateOf: (_topicId, partition) => this.partitions[partition]?.state,
      onObjectLost() {},
      topicExists: () => true,
    });
  }

  /** Creates a partition from the batches of its remote segments, and of its local one. */
  async tiered(remote: readonly (readonly Buffer[])[], local: readonly Buffer[] = []): Promise<TieredPartition> {
    const partition = new TieredPartition(this, this.partitions.length);
    this.partitions.push(partition);
    for (const segment of remote) {
      partition.append(segment);
      partition.log.roll();
    }
    partition.append(local);
    await this.time.resolve(partition.upload());
    return partition;
  }

  /** Creates a partition with remote segments of equal batches. */
  uniform(segments: number, batchesEach: number): Promise<TieredPartition> {
    return this.tiered(Array.from({ length: segments }, () => Array.from({ length: batchesEach }, () => batch())));
  }

  /** Creates a partition whose remote segments have one small batch each, as after hourly uploads. */
  async quiet(segments: number): Promise<TieredPartition> {
    const partition = await this.tiered([new Array<Buffer>(segments).fill(batch({}, QUIET_BYTES - 70))]);
    partition.splitRemoteLog();
    return partition;
  }
}

/** A log whose closed segments are only in the remote log. */
class TieredPartition {
  readonly log: PartitionLog;
  /** All batches, as they were appended. */
  readonly appended: Buffer[] = [];
  readonly segments: RemoteSegment[] = [];
  state: RemoteLogState | undefined;
  #manifest: Manifest | undefined;
  readonly #access;

  constructor(
    private readonly fixture: ReaderFixture,
    partition: number,
  ) {
    const { time, topicId, store, reader } = fixture;
    this.#access = { store, partition: { topicId, partition }, signal: new AbortController().signal };
    this.log = openQueuedLog({
      timers: undefined,
      disk: createMemoryDisk(),
      clock: time.clock,
      logger: silentLogger,
      dir: `/data/events-${partition}`,
      topicPartition: { topic: 'events', partition },
      topicId,
      config: DEFAULT_LOG_CONFIG,
      recoveryPoint: ZERO_OFFSET,
      cleanShutdown: false,
      recoveryRules: undefined,
      onRecoveryPointLowered() {},
    });
    this.log.remoteReader = reader;
  }

  /** Appends batches. The base offset of each is the gap to leave before it. */
  append(batches: readonly Buffer[]): void {
    for (const each of batches) {
      const placed = Buffer.from(each);
      placed.writeBigInt64BE(each.readBigInt64BE() + BigInt(this.log.logEndOffset));
      valueOf(this.log.appendAsFollower(placed));
      this.appended.push(placed);
    }
  }

  /** Uploads the closed segments, and deletes them locally. */
  async upload(): Promise<void> {
    const { log } = this;
    const pacer = { pieceBytesMax: () => Infinity, pause: () => Promise.resolve(true) };
    for (;;) {
      const source = valueOf(await log.tiering.uploadSource(this.state?.endOffset ?? ZERO_OFFSET, log.logEndOffset));
      if (source === undefined) break;
      const upload = {
        name: this.#newName(),
        previous: this.segments.at(-1)?.name ?? '',
        source,
        chunkBytes: 4 * BATCH_BYTES,
        pacer,
      };
      const segment = valueOf(await writeSegment(this.#access, upload));
      this.segments.push(segment);
      log.tiering.enable(await this.commit(log.logStartOffset, segment));
    }
    const limits = { ...log.config, retentionBytes: 0 };
    const uploadedEnd = (): Offset => this.state?.endOffset ?? ZERO_OFFSET;
    await log.tiering.deleteUploadedSegments({
      limits,
      now: timestampMs(0),
      uploadedEnd,
      confirm: () => Promise.resolve(true),
    });
  }

  /** Commits a new manifest, and deletes the objects that it replaces. */
  async commit(startOffset: Offset, added?: RemoteSegment): Promise<RemoteLogState> {
    const change = {
      previous: this.#manifest,
      name: this.#newName(),
      topicName: 'events',
      startOffset,
      added,
      segmentsPerPage: 2,
    };
    const written = valueOf(
      await writeManifest(this.#access, { ...change, loadPage: (page) => readPage(this.#access, page) }),
    );
    this.#manifest = written.manifest;
    this.state = stateOfManifest(written.manifest);
    for (const key of written.replacedKeys) this.fixture.service.objects.delete(`${URL}/${key}`);
    return this.state;
  }

  /** Replaces the remote log with one segment per batch. This is much faster than an upload and a commit for each. */
  splitRemoteLog(): void {
    const { partition } = this.#access;
    const put = (name: string, kind: ObjectKind, bytes: Buffer): void =>
      void this.fixture.service.objects.set(`${URL}/${objectKey(partition, name, kind)}`, bytes);
    this.segments.length = 0;
    for (const bytes of this.appended) {
      const name = this.#newName();
      const { baseOffset, nextOffset: endOffset, maxTimestamp } = readBatchHeader(bytes);
      const chunks = [{ baseOffset, endOffset, position: 0, length: bytes.length, maxTimestamp, crc: crc32c(bytes) }];
      const times = { minTimestamp: maxTimestamp, retentionTimestamp: maxTimestamp };
      const index = { chunks, baseOffset, ...times, lastEpoch: 0, previous: '' };
      const state = { abortedTransactions: [], epochs: [], producerSnapshot: Buffer.alloc(0) };
      const encoded = encodeIndex(partition, name, { ...index, ...state });
      put(name, 'log', bytes);
      put(name, 'index', encoded);
      this.segments.push(linkedSegment(name, index, encoded));
    }
    const segments = [...this.segments];
    const pages = [];
    while (segments.length > QUIET_SEGMENTS_PER_PAGE) {
      const name = this.#newName();
      const full = segments.splice(0, QUIET_SEGMENTS_PER_PAGE);
      put(name, 'page', encodePage(partition, name, full));
      pages.push(pageOf(name, full));
    }
    const name = this.#newName();
    this.#manifest = { ...partition, name, topicName: 'events', startOffset: ZERO_OFFSET, pages, segments };
    put(name, 'manifest', encodeManifest(this.#manifest));
    this.state = stateOfManifest(this.#manifest);
  }

  /** The URL of an object of a segment. */
  urlOf(segment: number, kind: ObjectKind): string {
    return `${URL}/${objectKey(this.#access.partition, this.segments[segment]?.name ?? '', kind)}`;
  }

  /** Fetches as a consumer does, without waiting. */
  fetch(from: number, fields: Partial<LogFetch> = {}): ReturnType<PartitionLog['fetch']> {
    const limits = { upTo: this.log.logEndOffset, maxBytes: 4 * BATCH_BYTES, minOneBatch: true, readNowMax: 0 };
    return this.log.fetch({ from: offset(from), ...limits, ...fields });
  }

  /** Fetches, and waits for the records. */
  fetched(from: number, fields: Partial<LogFetch> = {}) {
    return this.fixture.time.resolve(awaitFetch(this.fetch(from, fields)), 120_000);
  }

  /** Returns the base offsets of the batches that a fetch returns at once, or its error; undefined while it must wait. */
  async poll(from: number, fields: Partial<LogFetch> = {}): Promise<number[] | string | undefined> {
    const attempt = this.fetch(from, fields);
    if (attempt.kind === 'ready') return offsetsOf(await loadBytes(attempt.records));
    if (attempt.kind === 'failed') return attempt.error.code;
    return attempt.kind === 'remote' ? attempt.failure?.code : undefined;
  }

  /**
   * Reads from an offset to the end of the log or the first error, with `roundTripMs` between a response and the next
   * fetch. The caller must advance the time.
   */
  async consume(
    start = 0,
    { roundTripMs = 0, ...fields }: Partial<LogFetch> & { readonly roundTripMs?: number } = {},
  ): Promise<{ bytes: Buffer; error?: Result<never> }> {
    const parts: Buffer[] = [];
    for (let from = start; from < this.log.logEndOffset;) {
      const read = await awaitFetch(this.fetch(from, fields));
      if (!read.ok) return { bytes: Buffer.concat(parts), error: read };
      parts.push(await loadBytes(read.value.records));
      from = read.value.nextOffset;
      if (roundTripMs > 0) await sleep(this.fixture.time.timers, roundTripMs);
    }
    return { bytes: Buffer.concat(parts) };
  }

  #newName(): string {
    return newObjectName(
      { version: (this.state?.version ?? 0) + 1, leaderEpoch: 0, ownerTag: '' },
      this.fixture.random,
    );
  }
}

/** Returns the base offsets of batches. */
export function offsetsOf(records: Buffer): number[] {
  return Array.from(batchesOf(records), ({ header }) => header.baseOffset);
}
