import type { RemoteLogClient } from '@milena/controller-client';
import { remoteStorageBroker, type MetadataImage } from '@milena/metadata';
import { invariant, type Uuid } from '@milena/model';
import type { ObjectStore, Platform } from '@milena/platform';
import { parseMarkerKey, parseObjectKey, topicPrefix } from '@milena/remote-log';
import type { BackupHolds } from '../backup-holds';
import { FailureStreak } from '../failure-streak';
import type { LastError } from '../remote-log-status';
import type { StoreOwnership } from '../store/store-ownership';
import { deleteObjects } from './delete-objects';

/** A round ends after this many failures: one topic must not block the others, nor may thousands flood a failing store. */
const FAILURES_MAX = 3;

export interface DeletedTopicsOptions {
  readonly platform: Pick<Platform, 'clock' | 'random' | 'logger'>;
  readonly nodeId: number;
  readonly store: ObjectStore;
  readonly ownership: Pick<StoreOwnership, 'mayWrite' | 'check'>;
  readonly controller: Pick<RemoteLogClient, 'removeTombstone'>;
  readonly backup: Pick<BackupHolds, 'holdsDeletedTopic'>;
  readonly image: () => MetadataImage;
  /** The metadata offset that every broker with tiered storage is known to have applied; -1 if unknown. */
  readonly tieredBrokersMetadataOffset: () => number;
  /** `remote.log.delete.delay.ms`. */
  readonly delayMs: number;
  readonly signal: AbortSignal;
}

/** The progress of this broker with one deleted topic. Times are on the monotonic clock. */
interface Deletion {
  /** A metadata offset at or after the deletion of the topic. */
  readonly metadataOffset: number;
  /** When this broker learned that every broker has applied `metadataOffset`; Infinity until then. */
  appliedMs: number;
  /** When this broker last deleted the topic's objects. */
  emptiedMs?: number;
}

/**
 * Deletes the objects of the topics that have a tombstone in the metadata image and that the backup has released, if
 * this broker has that role. A broker whose metadata is behind goes on uploading, whether it is fenced or not. So a
 * tombstone is removed only after a listing that found nothing, made at least `delayMs` after every broker had applied
 * it and after the last deletion of objects.
 */
export class DeletedTopics {
  readonly #deletions = new Map<Uuid, Deletion>();
  readonly #failures: FailureStreak;
  #isRunning = false;

  constructor(private readonly options: DeletedTopicsOptions) {
    this.#failures = new FailureStreak(options.platform);
  }

  get lastError(): LastError | undefined {
    return this.#failures.lastError;
  }

  /** Takes the next step for each deleted topic, unless an earlier call is still running. */
  async deleteDue(): Promise<void> {
    if (this.#isRunning) return;
    const { image, nodeId, ownership, platform, backup } = this.options;
    const own = remoteStorageBroker(image()) === nodeId ? [...image().remoteTombstones] : [];
    const tombstones = new Map(own.filter(([topicId]) => !backup.holdsDeletedTopic(topicId)));
    for (const topicId of this.#deletions.keys()) if (!tombstones.has(topicId)) this.#deletions.delete(topicId);
    // A tombstone waits for the end of a pause. Only a restore in progress needs it gone, to restore the topic again.
    const isWaiting = image().remoteStorage?.isRetentionPaused === true && image().restore?.isComplete !== false;
    if (tombstones.size > 0 && (isWaiting || !ownership.mayWrite)) return;
    this.#isRunning = true;
    let failed: { readonly topic: string; readonly error: string } | undefined;
    let failures = 0;
    for (const [topicId, topic] of tombstones) {
      if (!ownership.mayWrite || failures === FAILURES_MAX) break;
      const error = await this.#advance(topicId, topic);
      if (error === undefined) continue;
      failed = { topic, error };
      failures += 1;
    }
    this.#isRunning = false;
    if (failed === undefined || this.options.signal.aborted) return this.#failures.succeeded();
    if (this.lastError === undefined) platform.logger.warn('failed to delete the objects of a deleted topic', failed);
    this.#failures.failed(`Failed to delete the objects of the deleted topic '${failed.topic}': ${failed.error}`);
  }

  /** Returns an error message if the step failed. */
  async #advance(topicId: Uuid, topic: string): Promise<string | undefined> {
    const { platform, controller, delayMs, image, tieredBrokersMetadataOffset } = this.options;
    const nowMs = platform.clock.monotonicMs();
    const deletion = this.#deletions.get(topicId) ?? { metadataOffset: image().provenance.offset, appliedMs: Infinity };
    this.#deletions.set(topicId, deletion);
    if (tieredBrokersMetadataOffset() >= deletion.metadataOffset)
      deletion.appliedMs = Math.min(deletion.appliedMs, nowMs);
    const { appliedMs, emptiedMs } = deletion;
    const isFinal = nowMs >= Math.max(emptiedMs ?? Infinity, appliedMs) + delayMs;
    if (emptiedMs !== undefined && !isFinal) return undefined;
    const deleted = await this.#deleteAll(topicId);
    if (typeof deleted === 'string') return deleted;
    if (!isFinal || deleted > 0) {
      deletion.emptiedMs = platform.clock.monotonicMs();
      return undefined;
    }
    const removed = await controller.removeTombstone(topicId);
    if (!removed.ok) return removed.error.message;
    const isRetained = image().remoteStorage?.isRetentionPaused === true;
    const message = isRetained
      ? 'retained the objects of a deleted topic, because a restore is in progress'
      : 'deleted the objects of a deleted topic';
    platform.logger.info(message, { topic, topicId });
    return undefined;
  }

  /** Returns the number of deleted objects, or an error message. */
  async #deleteAll(topicId: Uuid): Promise<number | string> {
    const { store, ownership, signal, image } = this.options;
    let count = 0;
    for (let after: string | undefined, hasMore = true; hasMore;) {
      const page = await store.list(topicPrefix(topicId), after, signal);
      if (!page.ok) return page.error.message;
      const keys = page.value.objects
        .map(({ key }) => key)
        .filter((key) => (parseObjectKey(key) ?? parseMarkerKey(key)) !== undefined);
      if (keys.length > 0 && !(await ownership.check())) return 'The owner of the object store is not verified.';
      // A take-over removes the tombstones, because the former owner may still have had the topic.
      if (!image().remoteTombstones.has(topicId) || image().remoteStorage?.isRetentionPaused === true) break;
      invariant(image().topicById(topicId) === undefined, 'only a deleted topic has a tombstone', { topicId });
      const deleted = await deleteObjects(store, keys, signal);
      if (!deleted.ok) return deleted.error.message;
      count += keys.length;
      after = page.value.objects.at(-1)?.key ?? after;
      ({ hasMore } = page.value);
    }
    return count;
  }
}
