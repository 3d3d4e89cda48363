import { storeGeneration, type MetadataImage, type TopicDefinition } from '@milena/metadata';
import { success, type Result, type Uuid } from '@milena/model';
import { SerialQueue } from '@milena/platform';
import { partitionKey, pointName, pointRank, type PartitionBackup } from '@milena/recovery-points';
import { isObjectLost, listObjects, type RemoteError, type RemoteResult } from '@milena/remote-log';
import { withoutOldKey, type BackupContext } from '../backup-context';
import { backupSegmentKey, listPoints, PURGED_PREFIX } from '../format/point-keys';
import { readPoint, type RecoveryPoint } from '../format/recovery-point';
import { storeFailure } from '../store-failure';

/** A topic that recovery points or a tombstone know. */
export interface KnownTopic {
  readonly topicId: Uuid;
  readonly name: string;
  /** The name of the last point that has its records; undefined if none has. */
  readonly lastPoint: string | undefined;
}

/** Returns the name of the last complete recovery point of a cluster; undefined if its generation has none. */
export function completePoint(image: MetadataImage): string | undefined {
  const { complete: sequence = 0, timeMs = 0 } = image.remoteStorage?.recoveryPoints ?? {};
  return sequence === 0 ? undefined : pointName({ generation: storeGeneration(image), sequence, timeMs });
}

type Backups = ReadonlyMap<string, PartitionBackup>;

/** What the recovery points in the cluster's store refer to. It downloads each intact point once, and retains no offsets. */
export class PointCatalog {
  /** The names of the points as of the last `refresh`, the oldest first. */
  names: readonly string[] = [];
  /** The ids of the deleted topics that an operator has purged. */
  readonly purged = new Set<Uuid>();
  /** The keys of the partitions whose last backup has a missing or corrupt segment, and so is not continued. */
  readonly broken = new Set<string>();
  readonly #topics = new Map<Uuid, KnownTopic>();
  /** The last point that refers to each backup segment, by key. */
  readonly #segments = new Map<string, string>();
  /** The first point that has the tombstone of each deleted topic. */
  readonly #tombstones = new Map<Uuid, string>();
  /** The last definition of each deleted topic, and the last point that has it. */
  readonly #definitions = new Map<Uuid, { readonly point: string; readonly definition: TopicDefinition }>();
  /** The outcome of the last download of each point. */
  readonly #outcomes = new Map<string, 'read' | RemoteError>();
  #newest: { readonly name: string; readonly backups: Backups } | undefined;
  readonly #refreshes = new SerialQueue();

  constructor(private readonly context: BackupContext) {}

  /**
   * Returns what the last complete point of `image` has, by `partitionKey`. It is empty if that point is lost, or has the
   * old key: the next point must not continue such segments.
   */
  async newestBackups(image: MetadataImage): Promise<Result<Backups>> {
    const newest = await this.#readNewest(image);
    return newest.ok ? newest : storeFailure(newest.error);
  }

  /** Returns the `newestBackups` that are not known to be broken. */
  async continuableBackups(image: MetadataImage): Promise<Result<Backups>> {
    const newest = await this.#readNewest(image);
    if (newest.ok) return success(new Map([...newest.value].filter(([key]) => !this.broken.has(key))));
    // The store may reject that object for good, which must not prevent all later points.
    return newest.error.kind === 'rejected' ? success(new Map()) : storeFailure(newest.error);
  }

  async #readNewest(image: MetadataImage): Promise<RemoteResult<Backups>> {
    const name = completePoint(image);
    if (name === undefined) return { ok: true, value: new Map() };
    if (this.#newest?.name === name) return { ok: true, value: this.#newest.backups };
    const point = await readPoint(withoutOldKey(this.context), this.context.store, name);
    if (!point.ok) return isUnreadable(point.error) ? { ok: true, value: new Map() } : point;
    this.#add(point.value);
    const backups = new Map(Array.from(point.value.allPartitions(), (backup) => [partitionKey(backup), backup]));
    if (name > (this.#newest?.name ?? '')) this.#newest = { name, backups };
    return { ok: true, value: backups };
  }

  /**
   * Refreshes the catalog unless it has the last complete point, so that a report needs no store during an outage. Fails
   * while the store rejects the download of a point, whose topics the report would lack.
   */
  async refreshIfBehind(): Promise<Result<void>> {
    const rejection = (): RemoteError | undefined =>
      this.names.map((name) => this.#errorOf(name)).find((error) => error !== undefined && !isUnreadable(error));
    const isCurrent = this.names.includes(completePoint(this.context.image()) ?? '') && rejection() === undefined;
    const refreshed = isCurrent ? success(undefined) : await this.refresh();
    const error = rejection();
    return refreshed.ok && error !== undefined ? storeFailure(error) : refreshed;
  }

  /**
   * Lists the points, and downloads those that it has not read. Only `rereads` repeats a download whose bytes were
   * unreadable: after a change of the key, those are the points of a whole day.
   */
  refresh({ rereads = false } = {}): Promise<Result<void>> {
    return this.#refreshes.run(async () => {
      const { store, signal } = this.context;
      const image = this.context.image();
      const newest = await this.newestBackups(image);
      if (!newest.ok) return newest;
      const purgedBefore = [...this.purged];
      const [listed, purged] = await Promise.all([listPoints(store, signal), listObjects(this.context, PURGED_PREFIX)]);
      if (!listed.ok) return storeFailure(listed.error);
      if (!purged.ok) return storeFailure(purged.error);
      // A later point may have topics that this broker does not know yet, and would take for deleted.
      const next = pointRank({
        generation: storeGeneration(image),
        sequence: (image.remoteStorage?.recoveryPoints?.begun ?? 0) + 1,
      });
      const names = listed.value.filter((name) => name < next);
      for (const name of names) {
        const before = this.#errorOf(name);
        const hadUnreadableBytes = before?.kind === 'corrupt' || before?.isUnsupported === true;
        if (this.#outcomes.get(name) === 'read' || (hadUnreadableBytes && !rereads)) continue;
        const point = await readPoint(this.context, store, name);
        if (point.ok) this.#add(point.value);
        // A point that the store rejects for good must still expire.
        else if (isObjectLost(point.error) || point.error.kind === 'rejected') this.#outcomes.set(name, point.error);
        else return storeFailure(point.error);
      }
      for (const topicId of purgedBefore) if (!purged.value.has(PURGED_PREFIX + topicId)) this.purged.delete(topicId);
      for (const key of purged.value.keys()) this.purged.add(key.slice(PURGED_PREFIX.length));
      this.retain(names);
      return success(undefined);
    });
  }

  /** Forgets what only the points before `names` refer to. */
  retain(names: readonly string[]): void {
    this.names = names;
    const [oldest = ''] = names;
    const { remoteTombstones } = this.context.image();
    for (const name of this.#outcomes.keys()) if (name < oldest) this.#outcomes.delete(name);
    for (const [topicId, { point }] of this.#definitions) if (point < oldest) this.#definitions.delete(topicId);
    for (const [key, lastPoint] of this.#segments) if (lastPoint < oldest) this.#segments.delete(key);
    for (const { topicId, lastPoint = '' } of this.#topics.values())
      if (lastPoint < oldest) this.#topics.delete(topicId);
    for (const topicId of this.#tombstones.keys()) if (!remoteTombstones.has(topicId)) this.#tombstones.delete(topicId);
  }

  /** The names of the points whose content is unknown, the oldest first. Each may have any topic. */
  get unread(): readonly string[] {
    return this.names.filter((name) => this.#outcomes.get(name) !== 'read');
  }

  #errorOf(name: string): RemoteError | undefined {
    const outcome = this.#outcomes.get(name);
    return outcome === 'read' ? undefined : outcome;
  }

  /** Whether a point may refer to the backup segment `key`, which was uploaded for the point with `rank`. */
  mayReferTo(key: string, rank: string): boolean {
    return this.#segments.has(key) || this.names.some((name) => name > rank && this.#outcomes.get(name) !== 'read');
  }

  /** Whether the oldest point is later than the deletion of a topic that has a tombstone. */
  hasExpired(topicId: Uuid): boolean {
    const firstPoint = this.#tombstones.get(topicId);
    return firstPoint !== undefined && firstPoint <= (this.names[0] ?? '');
  }

  /** Returns the topic `topicId` if a point has its records. */
  topic(topicId: Uuid): KnownTopic | undefined {
    return this.#topics.get(topicId);
  }

  /** Returns the current definition of a topic, or the one that it had when it was deleted; undefined if unknown. */
  lastDefinition(topicId: Uuid): TopicDefinition | undefined {
    const image = this.context.image();
    const live = image.topicById(topicId);
    if (live === undefined)
      return (image.deletedDefinitions.get(topicId) ?? this.#definitions.get(topicId))?.definition;
    const { name, partitionCount, replicationFactor } = live;
    return { partitionCount, replicationFactor, configs: Object.fromEntries(image.config({ type: 'TOPIC', name })) };
  }

  /** Returns the deleted topics that the backup knows, the most recently deleted first. */
  deletedTopics({ includesPurged = false } = {}): readonly KnownTopic[] {
    const image = this.context.image();
    const withoutPoint = [...image.remoteTombstones]
      .filter(([topicId]) => !this.#topics.has(topicId) && !this.hasExpired(topicId))
      .map(([topicId, name]) => ({ topicId, name, lastPoint: undefined }));
    // '~' sorts after every name: the topic was deleted after the newest point.
    const deletedAt = ({ topicId, lastPoint }: KnownTopic): string => lastPoint ?? this.#tombstones.get(topicId) ?? '~';
    return [...this.#topics.values(), ...withoutPoint]
      .filter(({ topicId }) => image.topicById(topicId) === undefined && (includesPurged || !this.purged.has(topicId)))
      .sort((left, right) => (deletedAt(left) < deletedAt(right) ? 1 : -1));
  }

  #add(point: RecoveryPoint): void {
    const { name, metadata } = point;
    const later = (other = ''): string => (other > name ? other : name);
    this.#outcomes.set(name, 'read');
    for (const [topicId, definition] of metadata.deletedDefinitions)
      if (name > (this.#definitions.get(topicId)?.point ?? ''))
        this.#definitions.set(topicId, { point: name, definition });
    for (const topicId of point.partitions.keys()) {
      const lastPoint = later(this.#topics.get(topicId)?.lastPoint);
      this.#topics.set(topicId, { topicId, name: metadata.topics.get(topicId)?.name ?? '', lastPoint });
    }
    for (const backup of point.allPartitions()) {
      const keys =
        backup.kind === 'compacted' ? backup.segments.map((segment) => backupSegmentKey(backup, segment.name)) : [];
      for (const key of keys) this.#segments.set(key, later(this.#segments.get(key)));
    }
    for (const topicId of metadata.deletedTopics.keys())
      if (name <= (this.#tombstones.get(topicId) ?? name)) this.#tombstones.set(topicId, name);
  }
}

/** Whether a point is lost, or was written with another key or by a newer version. */
function isUnreadable(error: RemoteError): boolean {
  return isObjectLost(error) || error.isUnsupported === true;
}
