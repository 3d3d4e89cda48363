import type { Plain } from '@milena/cluster-protocol';
import { emptyImage, storeGeneration, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import {
  exponentialBackoffMs,
  failure,
  invariant,
  NO_EPOCH,
  success,
  type ErrorName,
  type Failure,
  type Result,
} from '@milena/model';
import { BackgroundTask, OBJECT_KEYS_MAX } from '@milena/platform';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';
import { isRestoredInPlace, type BackupContext } from '../backup-context';
import {
  backupKey,
  listBackups,
  newestFirst,
  pinKey,
  type BackupPart,
  type BackupVersion,
} from '../format/backup-keys';
import { writeBackupObject } from '../format/backup-object';
import { storeFailure } from '../store-failure';
import type { BackupMetrics } from './backup-metrics';
import { backupParts, partContent, partitionOf, partWriter, type PartContent } from './backup-parts';
import { obsoleteBackups } from './obsolete-backups';

/** How often the writer looks for changes that do not wait for a recovery point, and repeats what has failed. */
const CHECK_INTERVAL_MS = 5_000;
/**
 * The failures that normally end by themselves: a part is still loading, or a broker that was paused or restarted has
 * not learned yet that another one has become the writer.
 */
const TRANSIENT_ERRORS: readonly ErrorName[] = ['COORDINATOR_LOAD_IN_PROGRESS', 'FENCED_LEADER_EPOCH'];
/** The failures that only an operator can fix. A recovery point then has the last upload of the part. */
const PERMANENT_ERRORS: readonly ErrorName[] = ['INVALID_UPDATE_VERSION', 'RECORD_LIST_TOO_LARGE'];
/** A transient failure is reported when it has lasted for this many checks. */
const TRANSIENT_CHECKS_MAX = 12;
/** The delay before a part is uploaded again after the store has failed it twice. */
const PART_BACKOFF = { initialMs: CHECK_INTERVAL_MS, maxMs: 60_000 };
/** A round ends after the store has failed this many parts, which may each have waited for a timeout. */
const STORE_FAILURES_MAX = 3;

/** The failed uploads of a part since its last successful one. */
interface PartFailures {
  readonly count: number;
  readonly error: Failure;
  /** Monotonic time before which only a forced round uploads the part. */
  readonly notBeforeMs: number;
}

/** The last successful upload of a part. */
interface Upload {
  /** Changes when the part must be uploaded without waiting for a recovery point. */
  readonly stamp: string;
  readonly position: number;
  /** Whether the same position may have more content later. */
  readonly isPartial: boolean;
  /** When the store was last known to have the part's current content. */
  readonly wallMs: number;
}

/** One pass over the parts, which share its requests. */
interface Round {
  readonly isForced: boolean;
  isOwner?: Promise<boolean>;
  listing?: ReturnType<typeof listBackups>;
  /** The uploads that were read back. */
  readonly verified: BackupVersion[];
  storeFailures: number;
}

/** Uploads the parts of the backup that belong to this broker (decision 87). */
export class BackupWriter {
  readonly #intervalMs: number;
  readonly #schemasTopic: string;
  readonly #uploads = new Map<BackupPart, Upload>();
  readonly #failures = new Map<BackupPart, PartFailures>();
  /** The parts whose last attempt has failed, for any reason. They stay due. */
  readonly #failedParts = new Set<BackupPart>();
  #isDeletionFailing = false;
  /** The total duration of the uploads so far. */
  #uploadsMs = 0;
  /** The image that the replicas and coordinators have applied. */
  #image = emptyImage;
  #metadataChanges = 0;
  #transientChecks = 0;
  #error = '';
  #isRetriable = false;
  /** The keys of the pins of all parts, as of this broker's last listing. */
  #pins = new Set<string>();
  readonly #task: BackgroundTask;
  /** The round that began last. Rounds run one after another. */
  #round: Promise<void> = Promise.resolve();
  #nextForcedRound: Promise<void> | undefined;

  constructor(
    private readonly context: BackupContext,
    private readonly metrics: BackupMetrics,
  ) {
    this.#intervalMs = context.config.server.number('remote.log.backup.interval.ms');
    this.#schemasTopic = context.config.server.string('schema.registry.topic');
    const run = (): Promise<void> => (this.#round = this.#round.then(() => this.#runPeriodicRound()));
    this.#task = new BackgroundTask(context.platform, { name: 'cluster-backup', run });
    context.signal.addEventListener('abort', () => this.#task.close());
  }

  get status(): Omit<Plain<BackupStatus>, 'restoring' | 'recoveryPointProblem'> {
    const parts = this.#ownParts();
    const times = parts.map((part) => this.#uploads.get(part)?.wallMs ?? -1);
    return {
      uploadsMetadata: parts.includes('metadata'),
      offsetsPartitionCount: parts.filter((part) => part.startsWith('offsets/')).length,
      uploadsSchemas: parts.includes('schemas'),
      lastSuccessMs: times.length === 0 ? -1 : Math.floor(times.reduce((left, right) => Math.min(left, right))),
      error: this.#error,
      suspendedReason: this.suspendedReason() ?? '',
      encrypted: this.context.cipher !== undefined,
      intervalMs: this.#intervalMs,
      url: this.context.store.url,
      pins: [...this.#pins],
    };
  }

  /** Applies a metadata delta, after the replicas and coordinators have. The first call starts the writer. */
  apply(delta: MetadataDelta, image: MetadataImage): void {
    if (this.#image === emptyImage && this.#intervalMs > 0) this.#schedule(0);
    if (changesDefinitions(delta, this.#image, image)) this.#metadataChanges += 1;
    this.#image = image;
  }

  /**
   * Uploads everything that has changed, in a round that begins after this call. `status` then has the outcome. Resolves
   * to whether a part has failed for a reason that a retry may remove.
   */
  async backUpNow(): Promise<boolean> {
    this.#nextForcedRound ??= this.#round = this.#round.then(() => {
      this.#nextForcedRound = undefined;
      return this.#runRound(true);
    });
    await this.#nextForcedRound;
    return this.#isRetriable;
  }

  /** `uploadsMs` is how long the last round has uploaded, without its wait for the check of the store. */
  #schedule(uploadsMs: number): void {
    // A large cluster whose topics change all the time must not be uploading all the time.
    this.#task.trigger(Math.min(this.#intervalMs, Math.max(CHECK_INTERVAL_MS, 10 * uploadsMs)));
  }

  async #runPeriodicRound(): Promise<void> {
    const before = this.#uploadsMs;
    await this.#runRound(false);
    if (this.#error !== '') this.#task.fail(this.#error);
    this.#schedule(this.#error === '' ? this.#uploadsMs - before : 0);
  }

  /** Why this broker makes no backups; undefined if it makes them. */
  suspendedReason(): string | undefined {
    const { restore } = this.#image;
    if (this.#intervalMs < 0) return 'remote.log.backup.interval.ms is -1.';
    // A backup of the empty or partly restored cluster would rank above the source's, and replace it.
    if (restore?.isComplete === false) return `The restore from ${restore.sourceUrl} is not complete.`;
    if (this.context.ownership.state === 'read-only') return 'remote.log.storage.read.only is true.';
    if (restore === undefined && isRestoredInPlace(this.context))
      return 'The cluster awaits `milena restore --take-over`, because remote.log.restore.url is its own storage URL.';
    return undefined;
  }

  #ownParts(): readonly BackupPart[] {
    const isOwn = (part: BackupPart): boolean =>
      partWriter(this.#image, part, this.#schemasTopic).brokerId === this.context.config.nodeId;
    return backupParts(this.#image, this.#schemasTopic).filter(isOwn);
  }

  async #runRound(isForced: boolean): Promise<void> {
    const { platform, signal } = this.context;
    const parts = this.suspendedReason() === undefined ? this.#ownParts() : [];
    for (const part of this.#uploads.keys()) if (!parts.includes(part)) this.#uploads.delete(part);
    for (const part of this.#failures.keys()) if (!parts.includes(part)) this.#failures.delete(part);
    const round: Round = { isForced, verified: [], storeFailures: 0 };
    if (parts.length === 0) this.#pins.clear();
    // The report of a pin ends when an operator deletes it.
    if (this.#pins.size > 0) await (round.listing = this.#list());
    let transient: string | undefined;
    let error: string | undefined;
    let isRetriable = false;
    for (const part of parts) {
      const outcome = await this.#backUpWithBackoff(part, round);
      if (signal.aborted) return;
      this.#failedParts.delete(part);
      if (outcome.ok) continue;
      this.#failedParts.add(part);
      isRetriable ||= !PERMANENT_ERRORS.includes(outcome.error.code);
      if (TRANSIENT_ERRORS.includes(outcome.error.code)) transient = outcome.error.message;
      else error ??= outcome.error.message;
      if (round.storeFailures === STORE_FAILURES_MAX) break;
    }
    if (round.verified.length > 0) await this.#deleteObsolete(round.verified);
    this.#transientChecks = transient === undefined ? 0 : this.#transientChecks + 1;
    error ??= isForced || this.#transientChecks > TRANSIENT_CHECKS_MAX ? transient : undefined;
    if (error !== undefined) this.metrics.errors.add(1);
    if (error !== undefined && this.#error === '') platform.logger.warn('failed to upload backup', { error });
    if (error === undefined && this.#error !== '') platform.logger.info('uploading backups again');
    this.#error = error ?? '';
    // The status counts a part that this broker has gained during the round, although it is not uploaded yet.
    const uploaded = new Set(parts);
    this.#isRetriable = isRetriable || this.#ownParts().some((part) => !uploaded.has(part));
  }

  /** A part that the store keeps failing is neither sent again and again, nor does it hold the other parts back. */
  async #backUpWithBackoff(part: BackupPart, round: Round): Promise<Result<void>> {
    const { clock } = this.context.platform;
    const before = this.#failures.get(part);
    if (before !== undefined && !round.isForced && clock.monotonicMs() < before.notBeforeMs)
      return { ok: false, error: before.error };
    const outcome = await this.#backUp(part, round);
    this.#failures.delete(part);
    // A cluster that may not write has sent nothing.
    if (outcome.ok || outcome.error.code !== 'KAFKA_STORAGE_ERROR' || (await round.isOwner) === false) return outcome;
    const count = (before?.count ?? 0) + 1;
    const backoffMs = count === 1 ? 0 : Math.min(this.#intervalMs, exponentialBackoffMs(PART_BACKOFF, count - 1));
    this.#failures.set(part, { count, error: outcome.error, notBeforeMs: clock.monotonicMs() + backoffMs });
    round.storeFailures += 1;
    return outcome;
  }

  async #backUp(part: BackupPart, round: Round): Promise<Result<void>> {
    const { clock } = this.context.platform;
    const image = this.#image;
    // A former leader must not write under the position of a newer image.
    const writer = partWriter(image, part, this.#schemasTopic);
    if (writer.brokerId !== this.context.config.nodeId || this.suspendedReason() !== undefined)
      return success(undefined);
    const generation = storeGeneration(image);
    const { origin } = writer;
    const stamp = `${generation} ${origin === undefined ? this.#metadataChanges : `${origin.topicId} ${origin.leaderEpoch}`}`;
    const wallMs = clock.wallMs();
    const last = this.#uploads.get(part);
    const isDue = round.isForced || last?.stamp !== stamp || this.#failedParts.has(part);
    // Records refer to new schemas at once, so schemas do not wait for a recovery point.
    if (!isDue && part !== 'schemas') return success(undefined);
    const content = await partContent(this.context, image, part);
    if (!content.ok) return failure('COORDINATOR_LOAD_IN_PROGRESS', content.error.message);
    const { position } = content.value;
    if (part === 'metadata' || last?.stamp !== stamp || last.position !== position || last.isPartial) {
      if (!(await (round.isOwner ??= this.context.ownership.checkAfterWait())))
        return failure('KAFKA_STORAGE_ERROR', this.context.ownership.lastError?.message ?? 'The broker is stopping.');
      const version = { part, generation, ...image.provenance, position, timeMs: Math.floor(wallMs), origin };
      const isContinued = part === 'metadata' || (last?.stamp === stamp && position >= last.position);
      const allowed = isContinued ? success(undefined) : await this.#checkNothingLost(version, round);
      const startMs = clock.monotonicMs();
      const uploaded = allowed.ok ? await this.#upload(version, content.value) : allowed;
      this.#uploadsMs += clock.monotonicMs() - startMs;
      if (!uploaded.ok) return uploaded;
      round.verified.push(version);
    }
    this.#uploads.set(part, { stamp, position, isPartial: content.value.isPartial === true, wallMs });
    return success(undefined);
  }

  /**
   * A partition that has lost records must not replace the backup, which may have their only copy. Uploads resume when
   * the partition has regained its length, so that backup is also pinned.
   */
  async #checkNothingLost(version: BackupVersion, round: Round): Promise<Result<void>> {
    const { part, generation, position } = version;
    const { store, signal } = this.context;
    const listing = await (round.listing ??= this.#list());
    if (!listing.ok) return storeFailure(listing.error);
    const [newest] = listing.value.get(part) ?? [];
    if (newest?.generation !== generation || (newest.position <= position && this.#continues(newest, version)))
      return success(undefined);
    // A former leader is also behind its successor's upload, which has a newer image. A pin would report a false loss.
    const isSuperseded = (newest.epoch - version.epoch || newest.offset - version.offset) > 0;
    if (!newest.isPinned && !isSuperseded) {
      const pinned = await store.put(pinKey(newest), new Uint8Array(), { signal });
      if (!pinned.ok) return storeFailure(pinned.error);
      this.#pins.add(pinKey(newest));
    }
    if (newest.position <= position && !isSuperseded) return success(undefined);
    const message = `The partition of the backup's part ${part} has lost records: it ends at offset ${position}, and its backup at ${newest.position}. The upload ${backupKey(newest)} is retained. Restore it into a new cluster, or give it up by deleting the objects below ${store.url}/backup/${part}/.`;
    return failure(isSuperseded ? 'FENCED_LEADER_EPOCH' : 'INVALID_UPDATE_VERSION', message);
  }

  /** Whether the partition still has the records of an earlier upload. It may have lost them and grown again since. */
  #continues({ part, origin, position }: BackupVersion, current: BackupVersion): boolean {
    if (part === 'metadata' || origin === undefined || position === 0) return true;
    if (origin.topicId !== current.origin?.topicId) return false;
    const query = {
      topicPartition: partitionOf(part, this.#schemasTopic),
      leaderEpoch: origin.leaderEpoch,
      currentLeaderEpoch: NO_EPOCH,
    };
    const endOffset = this.context.replicas.endOffsetForEpoch([query])[0]?.endOffset ?? -1;
    return endOffset < 0 || endOffset >= position;
  }

  /** Lists the uploads, and notes their pins. */
  async #list(): ReturnType<typeof listBackups> {
    const listing = await listBackups(this.context.store, this.context.signal);
    if (!listing.ok) return listing;
    const uploads = [...listing.value.values()].flat();
    this.#pins = new Set(uploads.filter(({ isPinned }) => isPinned).map(pinKey));
    return listing;
  }

  async #upload(version: BackupVersion, content: PartContent): Promise<Result<void>> {
    const entries = await content.entries();
    const sizeBytes = entries.ok ? await writeBackupObject(this.context, backupKey(version), entries.value) : entries;
    if (!sizeBytes.ok) return sizeBytes;
    this.metrics.uploaded(version.part, sizeBytes.value);
    return version.part === 'metadata' ? this.#checkNewest(version) : success(undefined);
  }

  /** Fails if a restore would not use the upload of the metadata that this broker has just written. */
  async #checkNewest(written: BackupVersion): Promise<Result<void>> {
    const { store, signal } = this.context;
    const listing = await this.#list();
    if (!listing.ok) return storeFailure(listing.error);
    const [newest = written] = listing.value.get('metadata') ?? [];
    if (newestFirst({ ...newest, timeMs: written.timeMs }, written) >= 0) return success(undefined);
    // This broker's next upload would not be restored either, so it deletes this one instead of piling them up.
    const deleted = await store.delete([backupKey(written)], signal);
    if (!deleted.ok) return storeFailure(deleted.error);
    const message = `${store.url}/${backupKey(newest)} has newer metadata than this broker, and a restore would use it. If the cluster was reset to an earlier state, delete the objects below ${store.url}/backup/ and restart the brokers.`;
    return failure('FENCED_LEADER_EPOCH', message);
  }

  /**
   * Deletes the uploads that `verified` replace. A failure does not make the backup incomplete; the store's state shows
   * it.
   */
  async #deleteObsolete(verified: readonly BackupVersion[]): Promise<void> {
    const { store, signal, ownership, platform } = this.context;
    const listing = await this.#list();
    if (!listing.ok) return;
    const image = this.#image;
    const obsolete = obsoleteBackups(listing.value, {
      generation: storeGeneration(image),
      parts: backupParts(image, this.#schemasTopic),
      verified,
      retainsEarlier: image.remoteStorage?.isRetentionPaused === true,
    });
    const keys = obsolete.slice(0, OBJECT_KEYS_MAX).map(backupKey);
    const isKept = (version: BackupVersion): boolean =>
      version.generation < storeGeneration(image) || !keys.includes(backupKey(version));
    invariant(verified.every(isKept), 'a verified upload is never obsolete', { keys });
    if (keys.length === 0 || !(await ownership.checkAfterWait())) return;
    const deleted = await store.delete(keys, signal);
    if (!deleted.ok && !this.#isDeletionFailing)
      platform.logger.warn('failed to delete old backups', { error: deleted.error.message });
    this.#isDeletionFailing = !deleted.ok;
  }
}

/** Whether topics, configs, quotas, users, ACLs or features have changed. Leaders and remote logs wait for a point. */
function changesDefinitions(delta: MetadataDelta, before: MetadataImage, after: MetadataImage): boolean {
  if (delta.deletedTopics.size > 0 || before.partitionCount !== after.partitionCount) return true;
  return (['configs', 'clientQuotas', 'scramCredentials', 'acls', 'features'] as const).some((part) =>
    delta.hasChanged(part),
  );
}
