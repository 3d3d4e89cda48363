import { responseResult, type BrokerConnection } from '@milena/kafka-client';
import { fetch, metadata } from '@milena/kafka-protocol';
import { lacksOffsets } from '@milena/mirror';
import { failure, offset, success, type Endpoint, type Failure, type Result } from '@milena/model';
import { BackgroundTask, TimeSlicer } from '@milena/platform';
import { applyFetched } from './apply-fetched';
import { findCompactedTails } from './compacted-tail';
import type { LinkContext } from './link-context';
import { lookUpOffsets } from './look-up-offsets';
import type { MirroredPartition } from './mirrored-partition';
import { readDeleteRetention, type DeleteRetentionOf } from './read-delete-retention';
import { reportCheckpoint } from './report-to-controller';
import { SourceFetchSession, type FetchedPart, type SessionEntry } from './source-fetch-session';
import { metadataRequest, SourceMetadata } from './source-metadata';

/** The first version of Fetch that reports a diverging epoch (KIP-595). Without it a truncation would go unnoticed. */
const DIVERGING_EPOCH_SINCE = 12;
const TOPIC_IDS_SINCE = 13;
/** One partition may fill this fraction of `mirror.fetch.max.bytes`. */
const PARTITION_SHARE = 1 / 8;
const RESPONSE_BYTES_MIN = 64 * 1024;
/** Appends yield to the event loop after this many bytes. */
const SLICE_BYTES = 2 * 1024 * 1024;
const LOOKUPS_MAX = 1_000;
/** The least time between two searches for compacted tails. One that finds none may fetch a batch in vain. */
const TAIL_SEARCH_INTERVAL_MS = 2_000;
const NOTHING_FETCHED = { bytes: 0, throttleTimeMs: 0, hasBacklog: false };

/** A Fetch response without an error of its own. */
interface Fetched {
  readonly parts: ReadonlyMap<SessionEntry, FetchedPart>;
  /** What it means that a partition of the request has no part. */
  readonly omission: 'unchanged' | 'throttled' | 'error';
  readonly throttleTimeMs: number;
  /** The source's topics after the fetch, if the request identified them by name. */
  readonly topics: SourceMetadata | undefined;
  /** The source's `delete.retention.ms` after the fetch, if the records of any partition lack offsets. */
  readonly retentionOf: DeleteRetentionOf | undefined;
}

/** Fetches the partitions of one link that one source broker leads, with one request in flight. */
export class SourceBrokerFetcher {
  /** Least recently served first, so that a source without fetch sessions starves no partition. */
  readonly #partitions = new Set<MirroredPartition>();
  readonly #session: SourceFetchSession;
  readonly #task: BackgroundTask;
  /** Shrinks after a timeout, so that a slow network still completes responses. */
  #responseBytesMax = Infinity;
  #isLookingUp = false;
  #nextTailSearchMs = 0;

  constructor(
    private readonly link: LinkContext,
    private readonly endpoint: Endpoint,
  ) {
    this.#session = new SourceFetchSession(Math.ceil(link.context.settings.bytesMax * PARTITION_SHARE));
    this.#task = new BackgroundTask(link.context.platform, {
      name: 'mirror-fetch',
      run: () => (this.#partitions.size > 0 ? this.#run() : undefined),
    });
  }

  /** Whether a fetch is in flight or scheduled. That ends when the fetcher has no partitions left. */
  get isBusy(): boolean {
    return this.#task.isBusy;
  }

  add(mirrored: MirroredPartition): void {
    this.#partitions.add(mirrored);
    // Not at once, because the partitions of one lookup are added one by one.
    if (!this.#task.isBusy) this.#task.trigger();
  }

  remove(mirrored: MirroredPartition): void {
    this.#partitions.delete(mirrored);
  }

  close(): void {
    this.#task.close();
  }

  async #run(): Promise<void> {
    const { platform, settings } = this.link.context;
    const startMs = platform.clock.monotonicMs();
    const { bytes, throttleTimeMs, hasBacklog } = await this.#fetchOnce();
    // Not in #fetchOnce, which would retain the response for as long as the source throttles.
    await this.link.throttle(bytes, throttleTimeMs);
    const restMs = startMs + settings.intervalMs - platform.clock.monotonicMs();
    // A fetch for every produced batch would cost both clusters far more CPU than the bytes do.
    this.#task.trigger(hasBacklog ? 0 : Math.max(0, restMs));
  }

  /** `hasBacklog` is true if records were appended, and the source has more. */
  async #fetchOnce(): Promise<typeof NOTHING_FETCHED> {
    const { clock } = this.link.context.platform;
    const { ready, waitMs } = this.#select();
    if (ready.length === 0) return this.link.sleep(waitMs).then(() => NOTHING_FETCHED);
    const sentMs = clock.monotonicMs();
    const request = { ...this.#session.request(ready), maxWaitMs: waitMs, minBytes: 1, maxBytes: this.#maxBytes };
    const fetched = await this.link.withBroker(this.endpoint, 'mirror-fetch', (connection) =>
      this.#send(connection, request),
    );
    const times = { sentMs, receivedMs: clock.monotonicMs() };
    this.#adaptSize(request.maxBytes, times.receivedMs - sentMs);
    if (!fetched.ok) {
      this.#task.fail(fetched.error.message);
      this.#session.reset();
      const isSessionLost = request.sessionEpoch > 0 && fetched.error.code.includes('FETCH_SESSION');
      if (!isSessionLost) for (const entry of this.#session.entries()) this.#fail(entry, fetched.error);
      return NOTHING_FETCHED;
    }
    const { bytes, hasBacklog } = await this.#apply(fetched.value);
    this.#confirm(fetched.value, times);
    // In a large response, other partitions may have taken the space.
    if (bytes < request.maxBytes / 2 && times.receivedMs >= this.#nextTailSearchMs)
      void this.#searchTails(fetched.value);
    return { bytes, throttleTimeMs: fetched.value.throttleTimeMs, hasBacklog };
  }

  /** Returns the partitions that can be fetched now, and how long the source may wait for records. */
  #select(): { readonly ready: readonly MirroredPartition[]; readonly waitMs: number } {
    const { platform, settings } = this.link.context;
    const nowMs = platform.clock.monotonicMs();
    const ready: MirroredPartition[] = [];
    const lookups: MirroredPartition[] = [];
    let { waitMs } = settings;
    for (const mirrored of this.#partitions) {
      if (mirrored.heldUntilMs > nowMs || !this.#followsLogStart(mirrored)) continue;
      const { blocker } = mirrored.leader;
      // A busy partition must not wait for the long poll of the idle ones.
      if (blocker === 'replicating') waitMs = Math.min(waitMs, Math.max(1, settings.intervalMs));
      if (blocker === undefined) (mirrored.lookup === undefined ? ready : lookups).push(mirrored);
      else if (blocker === 'disk-full' || blocker === 'under-min-isr') lookups.push(mirrored);
    }
    if (lookups.length > 0 && !this.#isLookingUp) void this.#lookUp(lookups.slice(0, LOOKUPS_MAX));
    return { ready, waitMs };
  }

  async #lookUp(partitions: readonly MirroredPartition[]): Promise<void> {
    for (const mirrored of partitions) this.#served(mirrored);
    this.#isLookingUp = true;
    await lookUpOffsets(this.link, this.endpoint, partitions);
    this.#isLookingUp = false;
  }

  #served(mirrored: MirroredPartition): void {
    if (this.#partitions.delete(mirrored)) this.#partitions.add(mirrored);
  }

  /** Runs before every fetch, because the log start offset can advance only as far as the mirror's high watermark. */
  #followsLogStart(mirrored: MirroredPartition): boolean {
    const { leader, sourceStartOffset, isConfirmed } = mirrored;
    if (!isConfirmed || sourceStartOffset <= leader.logStartOffset) return true;
    const followed = leader.followLogStart(offset(sourceStartOffset));
    if (!followed.ok) this.link.fail(mirrored, followed.error);
    return followed.ok;
  }

  get #maxBytes(): number {
    return Math.ceil(Math.min(this.link.responseBytesMax, this.#responseBytesMax));
  }

  #adaptSize(maxBytes: number, elapsedMs: number): void {
    const { timeoutMs, waitMs } = this.link.context.settings;
    if (elapsedMs - waitMs > timeoutMs / 2) this.#responseBytesMax = Math.max(RESPONSE_BYTES_MIN, maxBytes / 4);
    else if (elapsedMs < timeoutMs / 8) this.#responseBytesMax *= 2;
  }

  async #send(
    connection: BrokerConnection,
    request: ReturnType<SourceFetchSession['request']> & { readonly maxWaitMs: number; readonly minBytes: number },
  ): Promise<Result<Fetched>> {
    const opened = await connection.opened;
    if (!opened.ok) return opened;
    if (!connection.supports(fetch, DIVERGING_EPOCH_SINCE))
      return failure('UNSUPPORTED_VERSION', 'the source broker is older than Apache Kafka 2.8');
    const timeoutMs = request.maxWaitMs + this.link.context.settings.timeoutMs;
    const sent = await connection.request(fetch, request, { timeoutMs });
    const response = sent.ok ? responseResult(sent.value) : sent;
    if (!response.ok) return response;
    const { throttleTimeMs } = response.value;
    const parts = this.#session.accept(response.value);
    // A broker that throttles a Fetch request responds with no partitions (KIP-219).
    const isThrottled = throttleTimeMs > 0 && parts.size === 0;
    const omission = isThrottled ? 'throttled' : request.sessionEpoch > 0 ? 'unchanged' : 'error';
    const compacted = [...parts].flatMap(([{ mirrored, position }, { records }]) =>
      records !== null && lacksOffsets(records, position.offset) ? mirrored : [],
    );
    const retentionOf = compacted.length === 0 ? undefined : await readDeleteRetention(connection, compacted);
    const fetched = { parts, omission, throttleTimeMs, topics: undefined, retentionOf } as const;
    if (parts.size === 0 || connection.supports(fetch, TOPIC_IDS_SINCE)) return success(fetched);
    // Topic ids are never reused. So a topic that has the id now also had it during the fetch.
    const confirmed = await connection.request(
      metadata,
      metadataRequest(Array.from(parts, ([{ mirrored }]) => mirrored)),
    );
    return confirmed.ok ? success({ ...fetched, topics: new SourceMetadata(confirmed.value) }) : confirmed;
  }

  async #apply({
    parts,
    topics,
    retentionOf,
  }: Fetched): Promise<{ readonly bytes: number; readonly hasBacklog: boolean }> {
    const slicer = new TimeSlicer(this.link.context.platform);
    let bytes = 0;
    let bytesAtPause = 0;
    let hasAppended = false;
    let hasMore = false;
    for (const [entry, part] of parts) {
      if (slicer.isDue() || bytes - bytesAtPause >= SLICE_BYTES) {
        await slicer.pause();
        bytesAtPause = bytes;
      }
      bytes += part.records?.length ?? 0;
      const { mirrored, source, position } = entry;
      if (mirrored.source !== source) continue;
      const topic = topics?.topicOf(mirrored);
      const applied = topic?.ok === false ? topic : applyFetched(this.link, entry, part, retentionOf);
      if (!applied.ok) this.#fail(entry, applied.error);
      if (!mirrored.isConfirmed) continue;
      hasMore ||= mirrored.leader.logEndOffset < part.highWatermark;
      if (mirrored.leader.logEndOffset === position.offset) continue;
      hasAppended = true;
      this.#served(mirrored);
    }
    return { bytes, hasBacklog: hasAppended && hasMore };
  }

  #confirm({ parts, omission }: Fetched, times: Parameters<MirroredPartition['confirmed']>[0]): void {
    if (omission === 'throttled') return;
    for (const entry of this.#session.entries()) {
      const { mirrored, source } = entry;
      if (omission === 'error' && !parts.has(entry))
        this.#fail(entry, { code: 'UNKNOWN_SERVER_ERROR', message: `the Fetch response lacks ${mirrored.name}` });
      else if (mirrored.isConfirmed && mirrored.source === source) {
        mirrored.confirmed(times);
        reportCheckpoint(this.link, mirrored, times.receivedMs);
      }
    }
  }

  /**
   * Examines the compacted partitions that are behind their source, and have received nothing. They stay in the fetch
   * session meanwhile, or one that only waits for its turn would lose its place.
   */
  async #searchTails({ parts, omission }: Fetched): Promise<void> {
    const { platform, settings } = this.link.context;
    const stalled: SessionEntry[] = [];
    for (const entry of omission === 'throttled' ? [] : this.#session.entries()) {
      const { leader, sourceEndOffset, source } = entry.mirrored;
      const isBehind = leader.partition.settings.isCompacted && leader.logEndOffset < sourceEndOffset;
      if (isBehind && source === entry.source && !parts.get(entry)?.records?.length) stalled.push(entry);
    }
    if (stalled.length === 0) return;
    this.#nextTailSearchMs = Infinity;
    const partitions = stalled.map(({ mirrored }) => mirrored);
    const searched = await this.link.withBroker(this.endpoint, 'mirror-offsets', (connection) =>
      findCompactedTails(connection, partitions, settings),
    );
    this.#nextTailSearchMs = platform.clock.monotonicMs() + TAIL_SEARCH_INTERVAL_MS;
    if (!searched.ok) for (const entry of stalled) this.#fail(entry, searched.error);
  }

  #fail({ mirrored, source }: SessionEntry, error: Failure): void {
    if (mirrored.source === source) this.link.fail(mirrored, error);
  }
}
