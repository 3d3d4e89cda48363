import type { BrokerConnection, KafkaClient } from '@milena/kafka-client';
import { metadata } from '@milena/kafka-protocol';
import type { MirrorLink } from '@milena/metadata';
import { endpointText, exponentialBackoffMs, success, type Endpoint, type Failure, type Result } from '@milena/model';
import { DeadlineTimer } from '@milena/platform';
import { Throttler } from '@milena/replica-manager';
import type { FetcherContext } from './fetcher-context';
import type { LinkContext } from './link-context';
import type { MirroredPartition, SourceLeader } from './mirrored-partition';
import { SourceBrokerFetcher } from './source-broker-fetcher';
import { metadataRequest, SourceMetadata } from './source-metadata';

/** The first backoff, and the least time between two Metadata requests. */
const BACKOFF_MS_MIN = 100;
/** A deposed leader that is cut off from its controller keeps responding, so all leaders are looked up this often. */
const METADATA_AGE_MS_MAX = 10_000;
/** A Metadata request that takes this long is also sent to the next broker, so that a hung one delays no lookup. */
const SLOW_METADATA_MS = 1_000;
const METADATA_ATTEMPTS_MAX = 3;
/** Each source broker gets at least this much of `mirror.fetch.max.bytes`. */
const SHARE_BYTES_MIN = 1024 * 1024;
const SOURCE_THROTTLE_MS_MAX = 60_000;
/** The source writes parts of an error message, which is retained for each partition. */
const ERROR_CHARACTERS_MAX = 300;

/** Fetches the partitions of one link that this broker leads: finds their source leaders, and limits the rate. */
export class LinkFetcher implements LinkContext {
  /** The link's counters on this broker. */
  readonly totals = { fetchedBytes: 0, errors: 0, throttledMs: 0, missedOffsets: 0, truncatedOffsets: 0 };
  /** The partitions to fetch, each with the fetcher of its source leader; undefined until that is known. */
  readonly #partitions = new Map<MirroredPartition, SourceBrokerFetcher | undefined>();
  /** By address. */
  readonly #brokers = new Map<string, SourceBrokerFetcher>();
  readonly #throttler: Throttler;
  readonly #timer: DeadlineTimer;
  /** When the partitions without a source leader are looked up. */
  #retryAtMs = Infinity;
  #refreshedMs = -Infinity;
  #requestedMs = -Infinity;
  #isLookingUp = false;

  constructor(
    readonly context: FetcherContext,
    public link: MirrorLink,
  ) {
    const bytesPerSecondMax = (): number => this.link.settings.rateLimitBytesPerSecond || -1;
    this.#throttler = new Throttler({ ...context.platform, bytesPerSecondMax });
    this.#timer = new DeadlineTimer({
      ...context.platform,
      nextMs: () => this.#nextLookupMs,
      onDue: () => void this.#lookUpLeaders(),
    });
  }

  /** Begins to fetch a partition, unless it is fetched already. */
  add(mirrored: MirroredPartition): void {
    if (!this.#partitions.has(mirrored)) this.#retry(mirrored, 0);
  }

  /** Stops fetching a partition. A response in flight is not applied to it. */
  remove(mirrored: MirroredPartition): void {
    this.#partitions.get(mirrored)?.remove(mirrored);
    this.#partitions.delete(mirrored);
    mirrored.setSource(undefined);
  }

  close(): void {
    for (const mirrored of this.#partitions.keys()) this.remove(mirrored);
    for (const fetcher of this.#brokers.values()) fetcher.close();
    this.#timer.close();
    this.#throttler.close();
  }

  get responseBytesMax(): number {
    let busyCount = 0;
    for (const { isBusy } of this.#brokers.values()) busyCount += Number(isBusy);
    const { bytesMax } = this.context.settings;
    const share = Math.max(Math.min(SHARE_BYTES_MIN, bytesMax), bytesMax / busyCount);
    return Math.min(share, (this.link.settings.rateLimitBytesPerSecond || Infinity) / busyCount);
  }

  withBroker<T>(
    endpoint: Endpoint,
    lane: Parameters<LinkContext['withBroker']>[1],
    work: (connection: BrokerConnection) => Promise<Result<T>>,
  ): Promise<Result<T>> {
    return this.context.sources.use(this.link, (client) => client.withBroker(endpoint, lane, work));
  }

  fail(mirrored: MirroredPartition, { code, message }: Failure): void {
    if (!this.#partitions.has(mirrored)) return;
    const error = `${code}: ${message}`.slice(0, ERROR_CHARACTERS_MAX);
    // A single failure is normal at every change of the source's leader.
    if (mirrored.failures === 1 || (mirrored.failures > 1 && error !== mirrored.error))
      this.context.failureWarning.log(() => ({ link: this.link.name, ...mirrored.leader.topicPartition, error }));
    mirrored.error = error;
    this.totals.errors += 1;
    const backoff = { initialMs: BACKOFF_MS_MIN, maxMs: this.context.settings.backoffMsMax };
    this.#retry(mirrored, exponentialBackoffMs(backoff, mirrored.failures++));
  }

  async throttle(bytes: number, sourceThrottleMs: number): Promise<void> {
    const { clock } = this.context.platform;
    const startMs = clock.monotonicMs();
    const isLimited = bytes > 0 && this.link.settings.rateLimitBytesPerSecond > 0;
    this.totals.fetchedBytes += bytes;
    if (!isLimited && sourceThrottleMs <= 0) return;
    if (isLimited) await this.#throttler.pause(bytes);
    const quotaEndMs = startMs + Math.min(sourceThrottleMs, SOURCE_THROTTLE_MS_MAX);
    if (quotaEndMs > clock.monotonicMs()) await this.sleep(quotaEndMs - clock.monotonicMs());
    this.totals.throttledMs += clock.monotonicMs() - startMs;
  }

  sleep(delayMs: number): Promise<boolean> {
    return this.#throttler.sleep(delayMs);
  }

  /** All waiting partitions share the earliest retry, so that 10,000 of them cause no more requests than one. */
  #retry(mirrored: MirroredPartition, delayMs: number): void {
    this.#partitions.get(mirrored)?.remove(mirrored);
    this.#partitions.set(mirrored, undefined);
    mirrored.setSource(undefined);
    this.#retryAtMs = Math.min(this.#retryAtMs, this.context.platform.clock.monotonicMs() + delayMs);
    this.#timer.schedule();
  }

  get #nextLookupMs(): number | undefined {
    if (this.#isLookingUp || this.#partitions.size === 0) return undefined;
    const dueMs = Math.min(this.#retryAtMs, this.#refreshedMs + METADATA_AGE_MS_MAX);
    return Math.max(dueMs, this.#requestedMs + BACKOFF_MS_MIN);
  }

  async #lookUpLeaders(): Promise<void> {
    const nowMs = this.context.platform.clock.monotonicMs();
    if (nowMs < (this.#nextLookupMs ?? Infinity)) return;
    const isRefresh = nowMs >= this.#refreshedMs + METADATA_AGE_MS_MAX;
    if (isRefresh) {
      this.#refreshedMs = nowMs;
      for (const [address, { isBusy }] of this.#brokers) if (!isBusy) this.#brokers.delete(address);
    }
    const partitions = [...this.#partitions.keys()].filter(({ source }) => isRefresh || source === undefined);
    this.#requestedMs = nowMs;
    this.#retryAtMs = Infinity;
    if (partitions.length === 0) return;
    this.#isLookingUp = true;
    const found = await this.context.sources.use(this.link, (client) =>
      this.#requestMetadata(client, partitions, isRefresh),
    );
    this.#isLookingUp = false;
    for (const mirrored of partitions) {
      const { source } = mirrored;
      // Without a response, the leaders that are known remain in use.
      if (!this.#partitions.has(mirrored) || (source !== undefined && !found.ok)) continue;
      const leader = found.ok ? found.value.leaderOf(mirrored) : found;
      if (!leader.ok) this.fail(mirrored, leader.error);
      else if (source === undefined || leader.value.epoch > source.epoch) this.#assign(mirrored, leader.value);
    }
    this.#timer.schedule();
  }

  async #requestMetadata(
    { pool }: KafkaClient,
    partitions: readonly MirroredPartition[],
    isRefresh: boolean,
  ): Promise<Result<SourceMetadata>> {
    // The broker that responded last may be isolated, and report old leaders.
    if (isRefresh || partitions.some(({ failures }) => failures > 1)) pool.rotate();
    const body = metadataRequest(partitions);
    const attempts = [pool.requestAny(metadata, body)];
    const isSlow = () => Promise.race([Promise.race(attempts).then(() => false), this.sleep(SLOW_METADATA_MS)]);
    while (attempts.length < METADATA_ATTEMPTS_MAX && (await isSlow())) {
      pool.skip();
      attempts.push(pool.requestAny(metadata, body));
    }
    const response = await Promise.race(attempts);
    if (!response.ok) return response;
    const found = new SourceMetadata(response.value);
    pool.brokers = found.brokers;
    return success(found);
  }

  #assign(mirrored: MirroredPartition, source: SourceLeader): void {
    const address = endpointText(source.endpoint);
    const fetcher = this.#brokers.get(address) ?? new SourceBrokerFetcher(this, source.endpoint);
    this.#brokers.set(address, fetcher);
    this.#partitions.get(mirrored)?.remove(mirrored);
    this.#partitions.set(mirrored, fetcher);
    mirrored.setSource(source);
    // New records may have old schemas, and the old records of a compacted topic hold live keys.
    const needsAll =
      mirrored.topic === this.context.settings.schemasTopic || mirrored.leader.partition.settings.isCompacted;
    const skipsOld = this.link.settings.startTimestampMs > 0 && !needsAll;
    if (skipsOld && !mirrored.hasStart && mirrored.leader.logEndOffset === 0) mirrored.lookup = 'start-timestamp';
    fetcher.add(mirrored);
  }
}
