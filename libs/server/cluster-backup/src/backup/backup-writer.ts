import type { Plain } from '@milena/cluster-protocol';
import { emptyImage, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import { OBJECT_KEYS_MAX, type Timer } from '@milena/platform';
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
import { encodeBackupObject } from '../format/backup-object';
import { storeFailure } from '../store-calls';
import { BackupMetrics } from './backup-metrics';
import { backupParts, partContent, partWriter, type PartContent } from './backup-parts';
import { obsoleteBackups } from './obsolete-backups';

/** How often the writer looks for changes that do not wait for the interval, and repeats what has failed. */
const CHECK_INTERVAL_MS = 5_000;
/**
 * The failures that normally end by themselves: a part is still loading, or a broker that was paused or restarted has
 * not learned yet that another one has become the writer.
 */
const TRANSIENT_ERRORS: readonly ErrorName[] = ['COORDINATOR_LOAD_IN_PROGRESS', 'FENCED_LEADER_EPOCH'];
/** A transient failure is reported when it has lasted for this many checks. */
const TRANSIENT_CHECKS_MAX = 12;

/** The last successful upload of a part. */
interface Upload {
  /** Changes when the part must be uploaded without waiting for the interval. */
  readonly stamp: string;
  readonly position: number;
  /** When the store was last known to have the part's current content. */
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/** One pass over the parts, which share its requests. */
interface Round {
  readonly isForced: boolean;
  isOwner?: Promise<boolean>;
  listing?: ReturnType<typeof listBackups>;
}

/** Uploads the parts of the backup that belong to this broker (decision 87). */
export class BackupWriter {
  readonly #intervalMs: number;
  readonly #schemasTopic: string;
  readonly #metrics: BackupMetrics;
  readonly #uploads = new Map<BackupPart, Upload>();
  /** The image that the replicas and coordinators have applied. */
  #image = emptyImage;
  #metadataChanges = 0;
  #transientChecks = 0;
  #error = '';
  /** The keys of the pins of all parts, as of this broker's last listing. */
  #pins = new Set<string>();
  #timer: Timer | undefined;
  /** The round that began last. Rounds run one after another. */
  #round: Promise<void> = Promise.resolve();
  #nextForcedRound: Promise<void> | undefined;

  constructor(private readonly context: BackupContext) {
    this.#intervalMs = context.config.server.number('remote.log.backup.interval.ms');
    this.#schemasTopic = context.config.server.string('schema.registry.topic');
    this.#metrics = new BackupMetrics(context.platform.meter, () => this.status);
    context.signal.addEventListener('abort', () => this.#timer?.cancel());
  }

  get status(): Omit<Plain<BackupStatus>, 'restoring'> {
    const parts = this.#ownParts();
    const times = parts.map((part) => this.#uploads.get(part)?.wallMs ?? -1);
    return {
      uploadsMetadata: parts.includes('metadata'),
      offsetsPartitionCount: parts.filter((part) => part.startsWith('offsets/')).length,
      uploadsSchemas: parts.includes('schemas'),
      lastSuccessMs: times.length === 0 ? -1 : Math.floor(times.reduce((left, right) => Math.min(left, right))),
      error: this.#error,
      suspendedReason: this.#suspendedReason() ?? '',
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

  /** Uploads everything that has changed, in a round that begins after this call. `status` then has the outcome. */
  backUpNow(): Promise<void> {
    this.#nextForcedRound ??= this.#round = this.#round.then(() => {
      this.#nextForcedRound = undefined;
      return this.#runRound(true);
    });
    return this.#nextForcedRound;
  }

  #schedule(lastRoundMs: number): void {
    const { platform, signal } = this.context;
    if (signal.aborted) return;
    // A large cluster whose topics change all the time must not be uploading all the time.
    const delayMs = Math.min(this.#intervalMs, Math.max(CHECK_INTERVAL_MS, 10 * lastRoundMs));
    this.#timer = platform.timers.after(delayMs, () => {
      this.#round = this.#round.then(async () => {
        const startMs = platform.clock.monotonicMs();
        await this.#runRound(false);
        this.#schedule(this.#error === '' ? platform.clock.monotonicMs() - startMs : 0);
      });
    });
  }

  #suspendedReason(): string | undefined {
    const { restore } = this.#image;
    if (this.#intervalMs < 0) return 'remote.log.backup.interval.ms is -1.';
    // A backup of the empty or partly restored cluster would rank above the source's, and replace it.
    if (restore?.isComplete === false) return `The restore from ${restore.sourceUrl} is not complete.`;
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
    const parts = this.#suspendedReason() === undefined ? this.#ownParts() : [];
    for (const part of this.#uploads.keys()) if (!parts.includes(part)) this.#uploads.delete(part);
    const round: Round = { isForced };
    if (parts.length === 0) this.#pins.clear();
    // The report of a pin ends when an operator deletes it.
    if (this.#pins.size > 0) await (round.listing = this.#list());
    let transient: string | undefined;
    let error: string | undefined;
    for (const part of parts) {
      const outcome = await this.#backUp(part, round);
      if (signal.aborted) return;
      if (outcome.ok) continue;
      if (TRANSIENT_ERRORS.includes(outcome.error.code)) transient = outcome.error.message;
      else error ??= outcome.error.message;
      // The other parts would each wait for the same timeout.
      if (outcome.error.code === 'KAFKA_STORAGE_ERROR') break;
    }
    this.#transientChecks = transient === undefined ? 0 : this.#transientChecks + 1;
    error ??= isForced || this.#transientChecks > TRANSIENT_CHECKS_MAX ? transient : undefined;
    if (error !== undefined) this.#metrics.errors.add(1);
    if (error !== undefined && this.#error === '') platform.logger.warn('failed to upload backup', { error });
    if (error === undefined && this.#error !== '') platform.logger.info('uploading backups again');
    this.#error = error ?? '';
  }

  async #backUp(part: BackupPart, round: Round): Promise<Result<void>> {
    const { clock } = this.context.platform;
    const image = this.#image;
    // A former leader must not write under the position of a newer image.
    const writer = partWriter(image, part, this.#schemasTopic);
    if (writer.brokerId !== this.context.config.nodeId || this.#suspendedReason() !== undefined)
      return success(undefined);
    const generation = image.restore?.generation ?? 0;
    const stamp = `${generation} ${part === 'metadata' ? this.#metadataChanges : writer.leaderEpoch}`;
    const now = { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs() };
    const last = this.#uploads.get(part);
    const isDue = round.isForced || last?.stamp !== stamp || now.monotonicMs - last.monotonicMs >= this.#intervalMs;
    // Records refer to new schemas at once, so schemas do not wait for the interval.
    if (!isDue && part !== 'schemas') return success(undefined);
    const content = await partContent(this.context, image, part);
    if (!content.ok) return failure('COORDINATOR_LOAD_IN_PROGRESS', content.error.message);
    const { position } = content.value;
    if (part === 'metadata' || last?.stamp !== stamp || last.position !== position) {
      if (!(await (round.isOwner ??= this.context.ownership.check())))
        return failure('KAFKA_STORAGE_ERROR', this.context.ownership.lastError?.message ?? 'The broker is stopping.');
      const version = { part, generation, ...image.provenance, position, timeMs: Math.floor(now.wallMs) };
      const isContinued = part === 'metadata' || (last?.stamp === stamp && position >= last.position);
      const allowed = isContinued ? success(undefined) : await this.#checkNotShorter(version, round);
      const uploaded = allowed.ok ? await this.#upload(version, content.value) : allowed;
      if (!uploaded.ok) return uploaded;
    }
    this.#uploads.set(part, { stamp, position, ...now });
    return success(undefined);
  }

  /**
   * A partition that has lost records must not replace the backup, which may have their only copy. Uploads resume when
   * the partition has regained its length, so that backup is also pinned.
   */
  async #checkNotShorter(version: BackupVersion, round: Round): Promise<Result<void>> {
    const { part, generation, position } = version;
    const { store, signal } = this.context;
    const listing = await (round.listing ??= this.#list());
    if (!listing.ok) return storeFailure(listing.error);
    const [newest] = listing.value.get(part) ?? [];
    if (newest?.generation !== generation || newest.position <= position) return success(undefined);
    // A former leader is also behind its successor's upload, which has a newer image. A pin would report a false loss.
    const isSuperseded = (newest.epoch - version.epoch || newest.offset - version.offset) > 0;
    if (!newest.isPinned && !isSuperseded) {
      const pinned = await store.put(pinKey(newest), new Uint8Array(), { signal });
      if (!pinned.ok) return storeFailure(pinned.error);
      this.#pins.add(pinKey(newest));
    }
    const message = `The partition of the backup's part ${part} has lost records: it ends at offset ${position}, and its backup at ${newest.position}. The upload ${backupKey(newest)} is retained. Restore it into a new cluster, or give it up by deleting the objects below ${store.url}/backup/${part}/.`;
    return failure(isSuperseded ? 'FENCED_LEADER_EPOCH' : 'INVALID_UPDATE_VERSION', message);
  }

  /** Lists the uploads, and notes their pins. */
  async #list(): ReturnType<typeof listBackups> {
    const listing = await listBackups(this.context, this.context.store);
    if (!listing.ok) return listing;
    const uploads = [...listing.value.values()].flat();
    this.#pins = new Set(uploads.filter(({ isPinned }) => isPinned).map(pinKey));
    return listing;
  }

  async #upload(version: BackupVersion, content: PartContent): Promise<Result<void>> {
    const { store, signal } = this.context;
    const key = backupKey(version);
    const entries = await content.entries();
    if (!entries.ok) return entries;
    const body = await encodeBackupObject(this.context, key, entries.value);
    if (!body.ok) return failure('RECORD_LIST_TOO_LARGE', body.error.message);
    const written = await store.put(key, body.value, { signal });
    if (!written.ok) return storeFailure(written.error);
    this.#metrics.uploaded(version.part, body.value.sizeBytes);
    return version.part === 'metadata' ? this.#deleteObsolete(version) : success(undefined);
  }

  /** Deletes the old uploads of all parts. Only the writer of the newest metadata does. */
  async #deleteObsolete(written: BackupVersion): Promise<Result<void>> {
    const { store, signal, ownership } = this.context;
    const listing = await this.#list();
    if (!listing.ok) return storeFailure(listing.error);
    const [newest = written] = listing.value.get('metadata') ?? [];
    if (newestFirst({ ...newest, timeMs: written.timeMs }, written) < 0) {
      // This broker's next upload would not be restored either, so it deletes this one instead of piling them up.
      const deleted = await store.delete([backupKey(written)], signal);
      if (!deleted.ok) return storeFailure(deleted.error);
      const message = `${store.url}/${backupKey(newest)} has newer metadata than this broker, and a restore would use it. If the cluster was reset to an earlier state, delete the objects below ${store.url}/backup/ and restart the brokers.`;
      return failure('FENCED_LEADER_EPOCH', message);
    }
    const own = { generation: written.generation, parts: backupParts(this.#image, this.#schemasTopic) };
    const keys = obsoleteBackups(listing.value, own).slice(0, OBJECT_KEYS_MAX).map(backupKey);
    if (keys.length === 0 || !(await ownership.check())) return success(undefined);
    const deleted = await store.delete(keys, signal);
    return deleted.ok ? deleted : storeFailure(deleted.error);
  }
}

/** Whether topics, configs, quotas, users, ACLs or features have changed. Leaders and remote logs wait for the interval. */
function changesDefinitions(delta: MetadataDelta, before: MetadataImage, after: MetadataImage): boolean {
  if (delta.deletedTopics.size > 0 || before.partitionCount !== after.partitionCount) return true;
  return (['configs', 'clientQuotas', 'scramCredentials', 'acls', 'features'] as const).some((part) =>
    delta.hasChanged(part),
  );
}
