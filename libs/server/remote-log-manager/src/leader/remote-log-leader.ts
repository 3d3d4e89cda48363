import {
  emptyRemoteLog,
  failure,
  hasRemoteRecords,
  maxOffset,
  success,
  topicPartitionName,
  type Offset,
  type RemoteLogState,
  type Result,
} from '@milena/model';
import type { ConcurrencyLimiter, Timer } from '@milena/platform';
import { isObjectLost, putManifest, readManifest, type Manifest } from '@milena/remote-log';
import { LOST_DOWNLOADS, type Partition } from '@milena/replica-manager';
import type { ManifestRebuild, RemotePartitionStatus } from '../remote-log-status';
import { Attempts, remoteFailure, type AttemptFailure } from './attempts';
import { BacklogAge } from './backlog-age';
import { Committer } from './committer';
import { GarbageCollector } from './garbage-collector';
import type { BrokerContext, LeaderContext } from './leader-context';
import { highestLocalStart, withReports } from './local-starts';
import { localRetentionReason } from './local-retention-reason';
import { ManifestCache, type SegmentTotals } from './manifest-cache';
import { rebuildManifest } from './rebuild-manifest';
import { RemoteLogWriter } from './remote-log-writer';
import { retainedStart, stateWithStart, type RetentionInput } from './remote-retention';

const NO_LIMITS = { retentionMs: undefined, retentionBytes: undefined };

/** The queue in which the leaders of a broker wait for their turn at the store, for one kind of work. */
interface LeaderQueue {
  /** A leader that has more work is scheduled again, behind the others, so that its backlog does not delay them for long. */
  readonly limiter: ConcurrencyLimiter;
  readonly run: (leader: RemoteLogLeader) => Promise<void>;
}

export type LeaderQueues = Readonly<Record<'uploads' | 'cleanups', LeaderQueue>>;

/**
 * Maintains the remote log of one partition during one leader epoch (decision 86). It has three kinds of work: uploads,
 * cleanups in the store, and commits that need no store. The last kind waits in no queue, so that retention and
 * DeleteRecords work while the store is down.
 */
export class RemoteLogLeader {
  readonly leaderEpoch: number;
  readonly #abort = new AbortController();
  readonly #context: LeaderContext;
  readonly #committer: Committer;
  readonly #manifests: ManifestCache;
  readonly #garbage: GarbageCollector;
  readonly #writer: RemoteLogWriter;
  readonly #uploads: Attempts;
  readonly #cleanups: Attempts;
  readonly #running = { upload: false, cleanup: false, commit: false };
  readonly #uploadTask = (): Promise<void> => this.queues.uploads.run(this);
  readonly #cleanupTask = (): Promise<void> => this.queues.cleanups.run(this);
  readonly #backlogAge = new BacklogAge();
  #retry: Timer | undefined;
  #isManifestSuspect = false;
  /** The last manifest of a remote log that this leader has emptied, until its objects are queued for deletion. */
  #emptied: Manifest | undefined;
  /** When this leader first saw that tiering is turned off and the remote log has records, on the monotonic clock. */
  #turnedOffMs: number | undefined;

  constructor(
    broker: BrokerContext,
    readonly partition: Partition,
    private readonly queues: LeaderQueues,
  ) {
    this.leaderEpoch = partition.leader.leaderEpoch;
    const remotePartition = { topicId: partition.topicId, partition: partition.topicPartition.partition };
    const access = { store: broker.retryingStore, partition: remotePartition, signal: this.#abort.signal };
    const context = { ...broker, partition, leaderEpoch: this.leaderEpoch, access };
    this.#context = context;
    this.#committer = new Committer(context);
    this.#manifests = new ManifestCache(access);
    this.#garbage = new GarbageCollector(context, () => this.suspectManifest());
    const isBlocking = (): boolean => this.#running.commit || queues.uploads.limiter.waiting > 0;
    const parts = { committer: this.#committer, manifests: this.#manifests, garbage: this.#garbage };
    this.#writer = new RemoteLogWriter(context, { ...parts, isBlocking });
    this.#uploads = new Attempts(context, 'upload');
    this.#cleanups = new Attempts(context, 'cleanup');
  }

  /** Starts or queues whatever work is due. It makes no request itself. */
  poll(): void {
    if (this.#abort.signal.aborted) return;
    this.#committer.wake();
    this.#retry?.cancel();
    this.#noteWaiting();
    const { settings, tiering } = this.partition;
    const isTurnedOff = settings.tiering === undefined && hasRemoteRecords(tiering.committed);
    this.#turnedOffMs = isTurnedOff ? (this.#turnedOffMs ?? this.#context.platform.clock.monotonicMs()) : undefined;
    const backoffsMs: number[] = [];
    const isReady = ({ backoffMs }: Attempts): boolean => {
      if (backoffMs > 0) backoffsMs.push(backoffMs);
      return backoffMs === 0;
    };
    const { upload, cleanup, commit } = this.#running;
    if (!commit && this.#stateWithoutStore() !== undefined && isReady(this.#committer.attempts)) void this.#commit();
    if (!upload && this.#isUploadDue() && isReady(this.#uploads))
      this.queues.uploads.limiter.schedule(this.#uploadTask);
    if (!cleanup && this.#isCleanupDue() && isReady(this.#cleanups))
      this.queues.cleanups.limiter.schedule(this.#cleanupTask);
    if (backoffsMs.length > 0)
      this.#retry = this.#context.platform.timers.after(Math.min(...backoffsMs), () => this.poll());
  }

  /** The task of the upload queue: uploads at most one segment. */
  async upload(): Promise<AttemptFailure | undefined> {
    this.#running.upload = true;
    const failure = await this.#committer.inTurn(async () => {
      if (!this.#isUploadDue()) return undefined;
      const failed = await this.#writer.uploadNext();
      this.#uploads.ended(failed);
      return failed;
    });
    this.#running.upload = false;
    this.poll();
    return failure;
  }

  /** The task of the cleanup queue: loads what retention needs, drops expired segments, and sweeps. */
  async cleanUp(): Promise<AttemptFailure | undefined> {
    const state = this.partition.tiering.committed;
    if (state === undefined || !this.#isCleanupDue()) return undefined;
    this.#running.cleanup = true;
    const failure = await this.#cleanUp(state);
    this.#cleanups.ended(failure);
    this.#running.cleanup = false;
    this.poll();
    return failure;
  }

  /** Makes the next cleanup check that the store still has the committed manifest. */
  suspectManifest(): void {
    this.#isManifestSuspect = true;
  }

  /** Makes a sweep due soon. */
  suspectGarbage(): void {
    this.#garbage.suspectGarbage();
  }

  /** Rebuilds the manifest from the segments; see `rebuildManifest`. */
  async rebuildManifest(validateOnly: boolean): Promise<Result<ManifestRebuild>> {
    const rebuilt = await rebuildManifest(
      this.#context,
      { committer: this.#committer, garbage: this.#garbage },
      validateOnly,
    );
    this.poll();
    return rebuilt;
  }

  /** Ends the leadership: cancels the requests in flight, and makes no further one. */
  close(): void {
    this.#abort.abort();
    this.#committer.wake();
    this.#retry?.cancel();
    this.queues.uploads.limiter.cancel(this.#uploadTask);
    this.queues.cleanups.limiter.cancel(this.#cleanupTask);
  }

  /** Undefined if the topic is no longer tiered. */
  get status(): RemotePartitionStatus | undefined {
    const { tiering, log, topicPartition } = this.partition;
    const { uploadBlocker: blocker, committed: state, backlog } = tiering;
    if (blocker === 'not-leader') return undefined;
    const { ownership, store, throttle, storage } = this.#context;
    const { attempts: commits } = this.#committer;
    const missing = this.#garbage.missing.lastError;
    const reason = localRetentionReason({
      blocker,
      ownership,
      storeFailure: ownership.mayWrite ? store.uploadFailure : store.failure?.state,
      isRetentionPaused: storage().isRetentionPaused,
      lastFailure: commits.reason ?? this.#uploads.reason,
      isUploading: this.#running.upload,
      isRateLimited: throttle.isRateLimited,
      hasUploadedSegment: log.localLogStartOffset < (state?.endOffset ?? 0),
      lacksSegments: missing !== undefined,
    });
    const uploadError = blocker === undefined ? this.#uploads.lastError : undefined;
    return {
      ...topicPartition,
      state,
      localStartOffset: log.localLogStartOffset,
      localBytes: log.sizeInBytes,
      copyLagBytes: backlog.closedBytes,
      copyLagSegments: backlog.closedSegments,
      waitingSinceMs: this.#noteWaiting(),
      lastUploadMs: this.#writer.lastUploadMs,
      lastError: commits.lastError ?? uploadError ?? this.#cleanups.lastError ?? missing ?? this.#garbage.lastError,
      lacksSegments: missing !== undefined,
      reason,
    };
  }

  /** The segments that have expired and are still in the store (Kafka's RemoteDeleteLagBytes and -Segments). */
  get deleteLag(): SegmentTotals {
    const state = this.partition.tiering.committed;
    const { queued } = this.#garbage;
    if (state === undefined) return queued;
    const { sizeBytes, segmentCount } = this.#manifests.expired(state);
    return { sizeBytes: queued.sizeBytes + sizeBytes, segmentCount: queued.segmentCount + segmentCount };
  }

  /** The segments that no manifest refers to, and that may have the only copy of records. */
  get unexplained(): SegmentTotals {
    return this.#garbage.unexplained;
  }

  /**
   * The offsets for which the remote log stays although tiering is off, because a replica lacks them or has not
   * reported.
   */
  get retainedOffsets(): { readonly from: Offset; readonly before: Offset } | undefined {
    const { committed, finalLocalStarts } = this.partition.tiering;
    const { platform, taskIntervalMs } = this.#context;
    const waitedMs = platform.clock.monotonicMs() - (this.#turnedOffMs ?? Infinity);
    if (committed === undefined || !hasRemoteRecords(committed) || waitedMs < 2 * taskIntervalMs) return undefined;
    return { from: committed.startOffset, before: highestLocalStart(finalLocalStarts) ?? committed.endOffset };
  }

  /**
   * Counts the offsets that total retention would delete at least, if it applied now. Fails if the manifest is
   * unreadable.
   */
  async countExpiredOffsets(): Promise<Result<number>> {
    const { tiering, log, topicPartition } = this.partition;
    const state = tiering.committed;
    if (state === undefined) return tiering.countExpiredLocalOffsets();
    const manifest = await this.#manifests.load(state);
    const page = manifest.ok ? await this.#manifests.loadOldestPage(state) : manifest;
    if (page.ok) {
      const start = this.#startAfter(state, log.config);
      const local = start < state.endOffset ? success(0) : tiering.countExpiredLocalOffsets();
      return local.ok ? success(Math.max(local.value, start - this.#startAfter(state, NO_LIMITS))) : local;
    }
    const advice = isObjectLost(page.error) ? ' Run `milena topic rebuild-manifest` first.' : '';
    return failure(
      'KAFKA_STORAGE_ERROR',
      `Cannot read the manifest of ${topicPartitionName(topicPartition)}: ${page.error.message}${advice}`,
    );
  }

  #noteWaiting(): number | undefined {
    const { uploadOffset, backlog } = this.partition.tiering;
    const log = { hasBacklog: backlog.closedSegments > 0, uploadOffset, endOffset: this.partition.log.logEndOffset };
    return this.#backlogAge.observe(log, this.#context.platform.clock.wallMs());
  }

  get #mayUseStore(): boolean {
    return this.#context.ownership.mayWrite && !this.#abort.signal.aborted;
  }

  #isUploadDue(): boolean {
    const { uploadBlocker, committed, hasGap } = this.partition.tiering;
    // The first step of an upload commits an empty remote log, which a rebuilt manifest needs to close a gap.
    const needsFirstCommit = uploadBlocker === 'local-corruption' && hasGap && committed === undefined;
    return this.#mayUseStore && (uploadBlocker === undefined || needsFirstCommit);
  }

  #isCleanupDue(): boolean {
    const state = this.partition.tiering.committed;
    if (state === undefined || !this.#mayUseStore) return false;
    return (
      this.#emptied !== undefined ||
      this.#isSweepDue ||
      this.#isManifestSuspect ||
      this.#manifests.lacksParts(state) ||
      this.#isTrimDue(state)
    );
  }

  /** A log that does not continue the remote log can explain no object. */
  get #isSweepDue(): boolean {
    return this.#garbage.isSweepDue && this.partition.role === 'leader' && !this.#running.commit;
  }

  /** An upload drops the expired segments too, and a cleanup must not wait for its turn behind one. */
  #isTrimDue(state: RemoteLogState): boolean {
    return this.#manifests.isStale(state) && !this.#running.upload && !this.#running.commit;
  }

  async #cleanUp(state: RemoteLogState): Promise<AttemptFailure | undefined> {
    const emptied = this.#emptied;
    const emptiedFailure = emptied && (await this.#garbage.emptied(state, emptied));
    if (emptiedFailure !== undefined) return emptiedFailure;
    if (this.#emptied === emptied) this.#emptied = undefined;
    const manifest = await this.#manifests.load(state);
    if (!manifest.ok) return remoteFailure(manifest.error);
    if (this.#isManifestSuspect) {
      const failure = await this.#repairManifest(manifest.value);
      if (failure !== undefined) return failure;
      this.#isManifestSuspect = false;
    }
    const page = await this.#manifests.loadOldestPage(state);
    const trimFailure = this.#isTrimDue(state)
      ? await this.#committer.inTurn(() => this.#writer.trimManifest())
      : undefined;
    // The pages of a replaced manifest may be gone, so the next cleanup sweeps.
    const isCurrent = this.partition.tiering.committed?.manifest === state.manifest && this.#emptied === undefined;
    const sweepFailure = isCurrent && this.#isSweepDue ? await this.#garbage.sweep(state, manifest.value) : undefined;
    return page.ok ? (trimFailure ?? sweepFailure) : remoteFailure(page.error);
  }

  /** Writes the cached manifest again if the store has lost it. No later leader could. */
  async #repairManifest(manifest: Manifest | undefined): Promise<AttemptFailure | undefined> {
    const { access, platform, partition } = this.#context;
    if (manifest === undefined) return undefined;
    let stored = await readManifest(access, manifest.name);
    // A download may be corrupted in transit, and so may the upload that would replace an intact manifest.
    for (let reads = 1; reads < LOST_DOWNLOADS && !stored.ok && stored.error.kind === 'corrupt'; reads += 1)
      stored = await readManifest(access, manifest.name);
    if (stored.ok || manifest.name !== partition.tiering.committed?.manifest) return undefined;
    if (!isObjectLost(stored.error)) return remoteFailure(stored.error);
    const facts = { ...partition.topicPartition, reason: stored.error.message };
    platform.logger.warn('manifest is missing or corrupt; writing it again from memory', facts);
    const written = await putManifest(access, manifest);
    // A commit may have replaced the manifest meanwhile.
    this.#garbage.suspectGarbage();
    return written.ok ? undefined : remoteFailure(written.error);
  }

  /** Returns the state to commit next, if the leader has one that needs no object. */
  #stateWithoutStore(): RemoteLogState | undefined {
    const { tiering, role } = this.partition;
    const state = tiering.committed;
    if (state === undefined) return undefined;
    // The offsets and the size of a log that does not continue the remote log say nothing about it.
    const retained = hasRemoteRecords(state) && role === 'leader' ? this.#stateAfterRetention(state) : undefined;
    if (retained !== undefined) return retained;
    return state.version < this.#garbage.undecidedVersion ? { ...state, version: state.version + 1 } : undefined;
  }

  /**
   * Applies total retention and DeleteRecords; undefined if that changes nothing. After tiering is turned off, the remote
   * log drops what no replica has had since, and stays for as long as a replica lacks any of the rest.
   */
  #stateAfterRetention(state: RemoteLogState): RemoteLogState | undefined {
    const { tiering, log, settings } = this.partition;
    const reports = settings.tiering === undefined ? tiering.finalLocalStarts : undefined;
    const localStarts = reports && withReports(state.localStarts, reports);
    const retainedFrom = this.#startAfter(state, this.#context.mayApplyRetention() ? log.config : NO_LIMITS);
    const start = localStarts?.unreported.length === 0 ? maxOffset(localStarts.lowest, retainedFrom) : retainedFrom;
    const highest = (reports && highestLocalStart(reports)) ?? Infinity;
    if (highest <= start) return emptyRemoteLog(state.version + 1, start);
    if (start === state.startOffset && localStarts === state.localStarts) return undefined;
    const { localStarts: _earlier, ...next } = stateWithStart(state, this.#manifests.ranges(state), start);
    return localStarts !== undefined && hasRemoteRecords(next) ? { ...next, localStarts } : next;
  }

  /** Returns the log start offset after a retention with these limits. */
  #startAfter(
    state: RemoteLogState,
    { retentionMs, retentionBytes }: Pick<RetentionInput, 'retentionMs' | 'retentionBytes'>,
  ): Offset {
    const { tiering, log } = this.partition;
    return retainedStart({
      retentionMs,
      retentionBytes,
      ranges: this.#manifests.ranges(state),
      logStartOffset: maxOffset(state.startOffset, log.logStartOffset),
      localOnlyBytes: tiering.backlog.bytes,
      nowMs: this.#context.platform.clock.wallMs(),
    });
  }

  async #commit(): Promise<void> {
    this.#running.commit = true;
    await this.#committer.inTurn(async () => {
      const { committed } = this.partition.tiering;
      const next = this.#abort.signal.aborted ? undefined : this.#stateWithoutStore();
      if (next === undefined) return;
      const manifest = committed && this.#manifests.cached(committed);
      const failure = await this.#committer.commit(next, undefined);
      if (next.manifest === committed?.manifest) return;
      this.#garbage.suspectGarbage();
      // What a cluster drops while it only reads the store may still be needed by the owner.
      if (failure === undefined && this.#context.ownership.wasOwned) this.#emptied = manifest;
    });
    this.#running.commit = false;
    this.poll();
  }
}
