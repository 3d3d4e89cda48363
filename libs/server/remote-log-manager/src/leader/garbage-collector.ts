import { addOffset, invariant, type RemoteLogState } from '@milena/model';
import {
  isObjectLost,
  markerKey,
  objectKey,
  parseObjectKey,
  readPage,
  referencedKeys,
  versionPrefix,
  partitionPrefix,
  parseObjectName,
  type Manifest,
} from '@milena/remote-log';
import { FailureStreak } from '../failure-streak';
import type { HeldRecords } from '../garbage/classify-object';
import { findGarbage, type Sweep, type UnexplainedSegment } from '../garbage/find-garbage';
import { SweepSchedule } from '../garbage/sweep-schedule';
import type { LastError } from '../remote-log-status';
import { remoteFailure, type AttemptFailure } from './attempts';
import type { LeaderContext } from './leader-context';
import type { SegmentTotals } from './manifest-cache';

const NO_SEGMENTS: SegmentTotals = { sizeBytes: 0, segmentCount: 0 };
/** This many manifests before the committed one stay, for a restore to fall back to. */
const EARLIER_MANIFESTS = 2;
/** A sweep follows each failed upload within minutes, in which there are far fewer attempts. */
const FAILED_NAMES_MAX = 100;

/**
 * Gets the objects of one partition deleted that nothing refers to: those that a commit has dropped, those that a sweep
 * proves to be redundant, and after `remote.log.unexplained.retention.ms` all others (decision 91).
 */
export class GarbageCollector {
  /** The expired segments that wait for their deletion. */
  readonly queued = { ...NO_SEGMENTS };
  /** Failed attempts have left objects with this version. They become garbage only once a commit has that version. */
  undecidedVersion = 0;
  /** The keys of the objects that wait for their deletion. */
  readonly queuedKeys = new Set<string>();
  /** The segments that the last sweep could not explain. */
  unexplained = NO_SEGMENTS;
  /** When the oldest of them that may expire was marked, in milliseconds since 1970. */
  #unexplainedSinceMs = Infinity;
  /** The keys of the earlier manifests that stay, the oldest first. */
  #earlierManifests: readonly string[] = [];
  /** The names of this leader's last failed uploads, the oldest first. */
  #failedNames: readonly string[] = [];
  readonly #schedule: SweepSchedule;
  readonly #deletions: FailureStreak;
  /** The sweeps that have missed objects of committed segments. */
  readonly missing: FailureStreak;

  constructor(
    private readonly context: LeaderContext,
    private readonly onManifestMissing: () => void,
  ) {
    const { platform, limits, deleteDelayMs, taskIntervalMs } = context;
    const intervalMsMin = Math.max(deleteDelayMs, taskIntervalMs);
    this.#schedule = new SweepSchedule({ platform, intervalMsMin, intervalMsMax: limits.remoteSweepIntervalMsMax });
    this.#deletions = new FailureStreak(platform);
    this.missing = new FailureStreak(platform);
  }

  get isSweepDue(): boolean {
    return this.#schedule.isDue || this.#hasExpired(this.#unexplainedSinceMs);
  }

  /** Why the last deletion failed; undefined if it succeeded. */
  get lastError(): LastError | undefined {
    return this.#deletions.lastError;
  }

  /** Schedules a sweep, because objects may have become garbage that the leader cannot name. */
  suspectGarbage(): void {
    this.#schedule.suspectGarbage();
  }

  /** Notes a failed upload, whose objects are garbage even if the store has corrupted its index. */
  uploadFailed(name: string): void {
    this.#failedNames = [...this.#failedNames, name].slice(-FAILED_NAMES_MAX);
    this.suspectGarbage();
  }

  /** Deletes, after the delay for readers, the objects that the commit of `state` has dropped. Its image must have it. */
  replaced(state: RemoteLogState, keys: readonly string[], totals: SegmentTotals): void {
    const all = [...new Set([...this.#earlierManifests, ...keys])];
    const version = parseObjectName(state.manifest)?.version ?? 0;
    const limit = partitionPrefix(this.context.access.partition) + versionPrefix(version);
    const earlier = all.filter((key) => parseObjectKey(key)?.kind === 'manifest' && key < limit);
    this.#earlierManifests = earlier.sort().slice(-EARLIER_MANIFESTS);
    const { isRetentionPaused, ownerTag } = this.context.storage();
    // Until retention is resumed, the former owner may take the store back. It needs what only this cluster has dropped.
    const isRetained = (key: string): boolean =>
      this.#earlierManifests.includes(key) ||
      (isRetentionPaused && (parseObjectKey(key)?.ownerTag ?? ownerTag) !== ownerTag);
    this.#delete(
      all.filter((key) => !isRetained(key)),
      totals,
    );
  }

  /** Deletes the objects of the last manifest of a remote log, which the commit of `state` has emptied. */
  async emptied(state: RemoteLogState, manifest: Manifest): Promise<AttemptFailure | undefined> {
    const { access } = this.context;
    const keys = await referencedKeys(manifest, (page) => readPage(access, page));
    // A sweep finds the segments of a lost page.
    if (!keys.ok) return isObjectLost(keys.error) ? undefined : remoteFailure(keys.error);
    this.replaced(state, keys.value, NO_SEGMENTS);
    return undefined;
  }

  #delete(keys: readonly string[], { sizeBytes, segmentCount }: SegmentTotals): void {
    if (keys.length === 0) return;
    const { deleter, traffic, partition, warnings } = this.context;
    const { topic } = partition.topicPartition;
    const committed = objectKey(this.context.access.partition, partition.tiering.committed?.manifest ?? '', 'manifest');
    invariant(!keys.includes(committed), 'the committed manifest is never deleted', partition.topicPartition);
    const count = (sign: number): void => {
      this.queued.sizeBytes += sign * sizeBytes;
      this.queued.segmentCount += sign * segmentCount;
    };
    const onDone = (error: string | undefined): void => {
      count(-1);
      for (const key of keys) this.queuedKeys.delete(key);
      traffic.add(topic, 'deleteRequests', keys.filter((key) => key.endsWith('.log')).length);
      if (error === undefined) return this.#succeeded();
      traffic.add(topic, 'deleteErrors', 1);
      if (this.lastError === undefined) warnings.cleanup.log(() => ({ ...partition.topicPartition, error }));
      this.#deletions.failed(error);
      this.#schedule.failed();
    };
    count(1);
    for (const key of keys) this.queuedKeys.add(key);
    deleter.add({ keys, onDone });
  }

  /** Lists the partition's objects, and deletes the garbage among them. `manifest` is that of `state`. */
  async sweep(state: RemoteLogState, manifest: Manifest | undefined): Promise<AttemptFailure | undefined> {
    const { access, leaderEpoch, storage } = this.context;
    this.#schedule.began();
    this.#unexplainedSinceMs = Infinity;
    const basis = { leaderEpoch, version: state.version, ownerTag: storage().ownerTag };
    const found = await findGarbage(access, {
      ...basis,
      manifest,
      nowMs: this.context.platform.clock.wallMs(),
      queuedKeys: new Set(this.queuedKeys),
      failedNames: new Set(this.#failedNames),
      held: () => this.#held(),
    });
    const failure = found.ok ? await this.#collect(state, found.value) : remoteFailure(found.error);
    if (failure !== undefined) this.#schedule.failed();
    return failure;
  }

  #held(): HeldRecords {
    const { log, tiering, role } = this.context.partition;
    const isLeader = role === 'leader';
    return {
      logStartOffset: isLeader ? log.logStartOffset : 0,
      isComplete: isLeader && !tiering.hasGap && log.integrity.corruptRanges().length === 0,
      has: ({ endOffset, lastEpoch }) =>
        endOffset <= log.logEndOffset && log.epochAt(addOffset(endOffset, -1)) === lastEpoch,
    };
  }

  async #collect(state: RemoteLogState, sweep: Sweep): Promise<AttemptFailure | undefined> {
    const { access, partition, storage } = this.context;
    const { garbage, ofOtherOwners, unexplained, isComplete } = sweep;
    if (access.signal.aborted) return undefined;
    if (sweep.lacksManifest) this.onManifestMissing();
    if (sweep.hasUndecided) this.undecidedVersion = state.version + 1;
    // Later commits may have deleted objects of the manifest, which then only looks incomplete.
    const isOutdated = !isComplete && partition.tiering.committed !== state;
    if (sweep.hasUndecided || isOutdated) this.suspectGarbage();
    if (isOutdated) return undefined;
    // While records are missing, an unexplained segment may be what a rebuilt manifest needs.
    const expired = unexplained.filter(({ sinceMs = Infinity }) => isComplete && this.#hasExpired(sinceMs));
    const retained = unexplained.filter(({ sinceMs = Infinity }) => !(isComplete && this.#hasExpired(sinceMs)));
    const isObsolete = isComplete && retained.length === 0 && !storage().isRetentionPaused;
    const keys = [...garbage, ...expired.flatMap((segment) => segment.keys), ...(isObsolete ? ofOtherOwners : [])];
    if (keys.every((key) => this.#earlierManifests.includes(key))) this.#succeeded();
    this.replaced(partition.tiering.committed ?? state, keys, NO_SEGMENTS);
    this.#report(retained, expired);
    this.#reportMissing(sweep.missingKeys);
    return isComplete ? this.#mark(retained) : undefined;
  }

  #reportMissing(keys: readonly string[]): void {
    if (keys.length === 0) return this.missing.succeeded();
    this.missing.failed(`${keys.length} objects of the remote log are missing; the first is ${keys[0]}.`);
    // The report ends with the first sweep after a repair.
    this.#schedule.failed();
  }

  #report(retained: readonly UnexplainedSegment[], expired: readonly UnexplainedSegment[]): void {
    const { platform, partition } = this.context;
    const totals = (segments: readonly UnexplainedSegment[]): SegmentTotals => ({
      sizeBytes: segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
      segmentCount: segments.length,
    });
    if (retained.length > this.unexplained.segmentCount)
      platform.logger.warn('retaining remote segments that no manifest refers to', {
        ...partition.topicPartition,
        ...totals(retained),
      });
    if (expired.length > 0)
      platform.logger.warn('deleting unexplained remote segments after their retention', {
        ...partition.topicPartition,
        ...totals(expired),
      });
    this.unexplained = totals(retained);
  }

  /** Records in the store when each segment's retention began, so that the time survives a change of leader. */
  async #mark(segments: readonly UnexplainedSegment[]): Promise<AttemptFailure | undefined> {
    const { access, platform, storage } = this.context;
    const { isRetentionPaused, ownerTag } = storage();
    const nowMs = platform.clock.wallMs();
    for (const { name, isMarked, sinceMs } of segments) {
      const key = markerKey(access.partition, { name, ownerTag, sinceMs: isRetentionPaused ? 0 : nowMs });
      const isDue = isRetentionPaused ? !isMarked : sinceMs === undefined;
      const written = isDue ? await access.store.put(key, new Uint8Array(), { signal: access.signal }) : undefined;
      if (written?.ok === false) return remoteFailure(written.error);
      if (!isRetentionPaused) this.#unexplainedSinceMs = Math.min(this.#unexplainedSinceMs, sinceMs ?? nowMs);
    }
    return undefined;
  }

  #hasExpired(sinceMs: number): boolean {
    const { platform, storage, server } = this.context;
    const retentionMs = server().number('remote.log.unexplained.retention.ms');
    return retentionMs >= 0 && platform.clock.wallMs() - sinceMs >= retentionMs && !storage().isRetentionPaused;
  }

  #succeeded(): void {
    this.#deletions.succeeded();
    this.#schedule.succeeded();
  }
}
