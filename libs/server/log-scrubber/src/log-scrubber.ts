import { freeBuffer, LARGE_BYTES } from '@milena/bytes';
import { BrokerPeers, isServerConfigChanged, serverConfigLayers, type BrokerConfig } from '@milena/broker-lifecycle';
import { readRangeRpc, type Plain } from '@milena/cluster-protocol';
import { layeredServerConfig, withoutDynamicConfigs, type EffectiveServerConfig } from '@milena/config-schema';
import type { CopySource } from '@milena/log-store';
import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import { failure, minOffset, offset, success, type Offset, type Result, type Uuid } from '@milena/model';
import { BackgroundTask, type Connector, type Counter, type ServiceHost } from '@milena/platform';
import type {
  DiscardCorruptRecordsRequest,
  DiscardCorruptRecordsResponse,
  ReadChecksumsRequest,
  ReadChecksumsResponse,
} from '@milena/proto/broker/replica_checksums';
import { Throttler, type BrokerModule, type Partition } from '@milena/replica-manager';
import { BackgroundScan } from './background-scan';
import { CorruptionTracker, type CorruptRangeStatus } from './corruption-tracker';
import { RepairQueue } from './repair-queue';
import { rangeMessage, replicaChecksums } from './replica-checksums';
import { resignLeadership, type ResignOptions } from './resign-leadership';
import { isOnline, type ScrubberContext } from './scrubber-context';

const READ_TIMEOUT_MS = 10_000;
/** A deleted file stays readable only until its descriptor is closed, so it cannot wait for the next scan. */
const FILE_CHECK_INTERVAL_MS = 300_000;

export interface LogScrubberOptions extends Omit<ScrubberContext, 'server'>, ResignOptions {
  readonly config: BrokerConfig;
  readonly connector: Connector;
  readonly serviceHost: ServiceHost;
  readonly image: () => MetadataImage;
}

/** Finds corrupt ranges in the logs of a broker, and repairs them from other replicas (decision 66). */
export class LogScrubber implements BrokerModule {
  readonly observer = undefined;
  readonly closesAfterReplicas = false;
  readonly #peers: BrokerPeers;
  readonly #tracker: CorruptionTracker;
  readonly #repairs: RepairQueue;
  readonly #scan: BackgroundScan;
  readonly #fileCheck: BackgroundTask;
  readonly #verifyThrottler: Throttler;
  readonly #verifiedBytes: Counter;
  #server: EffectiveServerConfig;
  #hasMetadata = false;
  #isClosed = false;

  /** Creates the scrubber and registers `ReplicaService.ReadRange`. Scanning begins with the first metadata. */
  constructor(private readonly options: LogScrubberOptions) {
    const { platform, replicas, config, serviceHost } = options;
    this.#server = withoutDynamicConfigs(config.server);
    const context = { platform, replicas, server: () => this.#server };
    const tracker = new CorruptionTracker(context);
    this.#tracker = tracker;
    this.#peers = new BrokerPeers(options, 'repair');
    this.#repairs = new RepairQueue({
      ...context,
      tracker,
      sourcesOf: (partition) => this.#sourcesOf(partition),
      resign: (partition) => this.resign(partition),
    });
    this.#scan = new BackgroundScan({ ...context, tracker, onCorrupt: (...where) => this.suspect(...where) });
    const run = (): Promise<void> => this.#findDeletedSegments();
    this.#fileCheck = new BackgroundTask(platform, { name: 'log-file-check', run, intervalMs: FILE_CHECK_INTERVAL_MS });
    const bytesPerSecondMax = (): number => this.#server.number('log.scrubber.verify.io.max.bytes.per.second');
    this.#verifyThrottler = new Throttler({ ...platform, bytesPerSecondMax });
    this.#verifiedBytes = platform.meter.counter(
      'milena_log_verified_bytes_total',
      'Bytes of log segments that were checked for milena topic verify.',
    );
    serviceHost.unary(readRangeRpc.method, (request) => this.#readRange(request));
  }

  start(): void {}

  apply(delta: MetadataDelta, image: MetadataImage): void {
    const { config, replicas } = this.options;
    if (this.#hasMetadata && !isServerConfigChanged(delta, config.nodeId)) return;
    this.#server = layeredServerConfig(serverConfigLayers(image, config));
    this.#scan.schedule();
    this.#repairs.reschedule();
    if (this.#hasMetadata) return;
    this.#hasMetadata = true;
    this.#fileCheck.trigger(FILE_CHECK_INTERVAL_MS);
    for (const partition of replicas.hosted.all()) {
      for (const { from } of partition.log.integrity.corruptRanges()) this.suspect(partition, from);
      if (partition.log.integrity.hasStaleState) this.#repairs.rebuildState(partition);
    }
  }

  /** Scans the segment that contains offset `at` at once, and repairs it if it is corrupt. */
  suspect(partition: Partition, at: Offset): void {
    this.#repairs.suspect(partition, at);
  }

  /** Like `suspect`, for a read that failed at offset `at`. Clients retry, so a repeated report starts no scan. */
  readFailed(partition: Partition, at: Offset): void {
    this.#repairs.readFailed(partition, at);
  }

  /** The corrupt ranges of all replicas on this broker that have not been repaired. */
  corruptRanges(): readonly CorruptRangeStatus[] {
    return this.#tracker.statuses();
  }

  /** Checks the next part of a replica for `milena topic verify`, rate-limited, and repairs what is corrupt. */
  async readChecksums({
    topicId,
    partition,
    startOffset,
  }: Plain<ReadChecksumsRequest>): Promise<Result<Plain<ReadChecksumsResponse>>> {
    const found = this.#find(topicId, partition);
    if (!found.ok) return found;
    const part = await replicaChecksums(found.value, startOffset, this.#verifyThrottler.pause);
    if (!part.ok) return part;
    this.#verifiedBytes.add(part.value.checkedBytes);
    if (part.value.corruptRanges.length > 0) this.suspect(found.value, offset(part.value.segmentBaseOffset));
    return part;
  }

  /** Gives up the known corrupt records of a replica that no other replica has, for `milena topic discard-corrupt`. */
  async discardCorrupt({
    topicId,
    partition,
    validateOnly,
  }: Plain<DiscardCorruptRecordsRequest>): Promise<Result<Plain<DiscardCorruptRecordsResponse>>> {
    const found = this.#find(topicId, partition);
    if (!found.ok) return found;
    // The last copy may be on a fenced broker, or above the high watermark of a follower whose fetches fail.
    const sources = this.#otherReplicas(found.value).map((id) =>
      this.#source(found.value, id, { readsToLogEnd: true }),
    );
    const discarded = await this.#repairs.discard(found.value, { sources, validateOnly });
    if (!discarded.ok) return discarded;
    const ranges = discarded.value.map((range) => ({
      ...rangeMessage(range),
      corruptBytes: range.bytes,
      reason: range.reason,
      lost: range.lost.map(rangeMessage),
    }));
    return success({ ranges });
  }

  /** Cancels scans and repairs, and resolves when they have stopped. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#fileCheck.close();
    const stopped = Promise.all([this.#scan.close(), this.#repairs.close()]);
    this.#verifyThrottler.close();
    this.#peers.close();
    await stopped;
  }

  async #findDeletedSegments(): Promise<void> {
    for (const partition of [...this.options.replicas.hosted.all()]) {
      if (this.#isClosed || !this.#server.boolean('log.scrubber.enable')) return;
      if (!isOnline(this.options, partition) || partition.directory.stall.isStalled) continue;
      const deleted = await partition.log.integrity.deletedSegments();
      for (const base of deleted.ok ? deleted.value : []) this.suspect(partition, base);
    }
  }

  #find(topicId: Uuid, index: number): Result<Partition> {
    const { replicas, config } = this.options;
    const partition = replicas.hosted.byId(topicId, index);
    const replica = `replica of partition ${index} of topic ${topicId}`;
    if (partition === undefined)
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `Broker ${config.nodeId} has no ${replica}.`);
    if (this.#isClosed || !isOnline(this.options, partition))
      return failure('KAFKA_STORAGE_ERROR', `The ${replica} is offline.`);
    return success(partition);
  }

  async #readRange(request: Uint8Array): Promise<Result<Uint8Array>> {
    const { topicId, partition, from, upTo, readsToLogEnd } = readRangeRpc.decodeRequest(request);
    const found = this.#find(topicId, partition);
    if (!found.ok) return found;
    const { log, highWatermark } = found.value;
    const copy = await log.integrity.readCopy(from, minOffset(upTo, readsToLogEnd ? log.logEndOffset : highWatermark));
    if (!copy.ok) return copy;
    const response = readRangeRpc.encodeResponse(copy.value);
    if (copy.value.records.length > LARGE_BYTES) freeBuffer(copy.value.records);
    return success(response);
  }

  /** The other replicas whose brokers are not fenced. */
  #sourcesOf(partition: Partition): readonly CopySource[] {
    const unfenced = this.#otherReplicas(partition).filter((id) => this.options.image().broker(id)?.fenced === false);
    return unfenced.map((id) => this.#source(partition, id, { readsToLogEnd: false }));
  }

  /** The brokers of the other replicas, ISR members first. */
  #otherReplicas({ topicId, topicPartition }: Partition): readonly number[] {
    const { image, config } = this.options;
    const { isr = [], replicas = [] } = image().partition(topicId, topicPartition.partition) ?? {};
    return [...new Set([...isr, ...replicas])].filter((id) => id !== config.nodeId);
  }

  /** Reads from the replica on another broker. After a failure, the broker is not called again. */
  #source(
    { topicId, topicPartition: { partition } }: Partition,
    id: number,
    { readsToLogEnd }: { readonly readsToLogEnd: boolean },
  ): CopySource {
    let isFailed = false;
    return async (from, upTo) => {
      if (isFailed || this.#isClosed) return undefined;
      const request = { topicId, partition, from, upTo, readsToLogEnd };
      const response = await this.#peers.call(id, readRangeRpc, request, { timeoutMs: READ_TIMEOUT_MS });
      isFailed = !response.ok;
      return response.ok ? response.value : undefined;
    };
  }

  /** Hands the leadership of a partition that lacks records to another member of the ISR. Resolves to whether it has. */
  async resign(partition: Partition): Promise<boolean> {
    const hasResigned = await resignLeadership(this.options, partition);
    const { logger } = this.options.platform;
    if (hasResigned)
      logger.warn('resigned as partition leader because of corrupt or missing records', {
        ...partition.topicPartition,
      });
    return hasResigned;
  }
}
