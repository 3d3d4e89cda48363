import { decodeOffsetEntry } from '@milena/cluster-backup';
import type { MetadataImage } from '@milena/metadata';
import type { TopicPartition, Uuid } from '@milena/model';
import type { PartitionBackup } from '@milena/recovery-points';
import type { BrokerNode } from '../../nodes/broker-node';
import type { World } from '../../world';
import type { ReferenceMetadata } from '../reference-metadata';
import { BrokenRemoteLog, type StoredObjects } from '../tiering/stored-objects';
import { checkPointContents, type PointContents, type RestoredPartition } from './check-point-contents';
import { BACKUP } from './invariants';
import { StoredPoints, type StoredPoint } from './stored-points';
import type { WriteHistory } from './write-history';

/** Options of `RecoveryPointChecker`. */
export interface RecoveryPointCheckerOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  readonly truth: ReferenceMetadata;
  readonly objects: StoredObjects;
  readonly history: WriteHistory;
  /** The partition that the groups consume. */
  readonly input: TopicPartition;
  /** The longest time for which the objects that a remote log has dropped wait for the next point. */
  readonly garbageHeldMs: number;
}

/** Checks every recovery point that appears in the store, whether or not the metadata has it: a restore would use it. */
export class RecoveryPointChecker {
  readonly #stored: StoredPoints;
  /** The virtual time at which each point was begun, by sequence number. */
  readonly #begunMs = new Map<number, number>();
  /** The sequence numbers of the points that the metadata has had as complete. */
  readonly #completed = new Set<number>();
  /** By key of the point. */
  readonly #checked = new Map<string, PointContents>();
  /** By name, which is never used twice. It includes deleted topics. */
  readonly #topicIds = new Map<string, Uuid>();
  #image: MetadataImage;
  #objectCount = 0;

  constructor(private readonly options: RecoveryPointCheckerOptions) {
    this.#stored = new StoredPoints(options.objects);
    this.#image = options.truth.image;
    options.truth.watch((_records, after) => this.#committed(after));
  }

  /** Call it after each event. */
  check(): void {
    const { count } = this.options.objects;
    if (count === this.#objectCount) return;
    const points = this.#stored.list();
    for (const point of points) if (!this.#checked.has(point.key)) this.#appeared(point, point === points.at(-1));
    if (count < this.#objectCount) this.#checkObjects(points);
    this.#objectCount = count;
  }

  /** Checks all points again, now that the outcome of every write is known. */
  conclude(): void {
    this.#checkObjects(this.#stored.list());
    for (const [key, contents] of this.#checked) this.#checkContents(key, contents);
  }

  /** Describes a backup segment that no point has, and that no upload in progress explains; undefined if there is none. */
  findGarbage(): string | undefined {
    const key = this.#stored.unreferencedSegments(this.#image.remoteStorage?.recoveryPoints?.complete ?? 0)[0];
    return key && `RP6: the unreferenced backup segment ${key} was not deleted`;
  }

  #committed(image: MetadataImage): void {
    const { world } = this.options;
    this.#image = image;
    for (const { name, id } of image.topics()) this.#topicIds.set(name, id);
    const { begun = 0, complete = 0 } = image.remoteStorage?.recoveryPoints ?? {};
    if (!this.#begunMs.has(begun)) this.#begunMs.set(begun, world.time.nowMs());
    if (complete === 0 || this.#completed.has(complete)) return;
    if (complete > 1 && !this.#completed.has(complete - 1)) world.mark('a recovery point was abandoned');
    this.#completed.add(complete);
    const points = this.#stored.list();
    if (!points.some(({ sequence }) => sequence === complete))
      world.report(BACKUP.objects, `point ${complete} is complete, but its object is missing or corrupt`);
    this.#checkObjects(points);
  }

  #appeared(point: StoredPoint, isNewest: boolean): void {
    const { world, brokers, input } = this.options;
    const restored = new Map<PartitionBackup, RestoredPartition | undefined>();
    for (const backup of point.backups) restored.set(backup, this.#restore(point, backup, isNewest));
    const image = this.#image;
    // After a clock has jumped, the earliest moment at which any broker can have had this time.
    const clockAheadMs = Math.max(...brokers.map(({ machine }) => machine.latestWallMs)) - world.time.nowMs();
    const entries = (point.content.offsets.get(this.#topicIds.get(input.topic) ?? '') ?? []).map(decodeOffsetEntry);
    const contents: PointContents = {
      input,
      takenMs: point.timeMs - clockAheadMs - 1,
      begunMs: this.#begunMs.get(point.sequence) ?? Infinity,
      offsets: new Map(entries.map(({ groupId, partitions }) => [groupId, partitions[0]?.offset ?? 0])),
      restore: ({ topic, partition }) => {
        const backup = point.content.partitions.get(this.#topicIds.get(topic) ?? '')?.get(partition);
        if (backup !== undefined) return restored.get(backup);
        const isDeleted = image.topicByName(topic) === undefined;
        return isDeleted ? undefined : { isCompacted: false, startOffset: 0, records: [] };
      },
    };
    this.#checked.set(point.key, contents);
    this.#checkContents(point.key, contents);
    this.#mark(point, contents);
  }

  #checkContents(key: string, contents: PointContents): void {
    const { world, history } = this.options;
    checkPointContents(history, contents, (invariant, message) => world.report(invariant, `${key}: ${message}`));
  }

  /** A former coordinator may write its point late, when a later one has replaced it and some of its objects. */
  #restore(point: StoredPoint, backup: PartitionBackup, isNewest: boolean): RestoredPartition | undefined {
    const records = this.#read(point, backup, isNewest, () => this.#stored.records(backup));
    const { startOffset } = backup.kind === 'tiered' ? backup.state : backup;
    return records && { isCompacted: backup.kind === 'compacted', startOffset, records };
  }

  /** Checks RP5: all objects of the newest point, and the backup segments of the older complete ones. */
  #checkObjects(points: readonly StoredPoint[]): void {
    for (const point of points) {
      const isNewest = point === points.at(-1);
      if (!isNewest && !this.#completed.has(point.sequence)) continue;
      for (const backup of point.backups)
        if (isNewest || backup.kind === 'compacted') this.#read(point, backup, true, () => this.#stored.verify(backup));
    }
  }

  #read<T>(point: StoredPoint, backup: PartitionBackup, isRequired: boolean, read: () => T): T | undefined {
    const { world, garbageHeldMs } = this.options;
    try {
      return read();
    } catch (error) {
      if (!(error instanceof BrokenRemoteLog)) throw error;
      const ageMs = world.time.nowMs() - (this.#begunMs.get(point.sequence) ?? 0);
      if (isRequired && (backup.kind === 'compacted' || ageMs < garbageHeldMs))
        world.report(BACKUP.objects, `${point.key}: ${error.message}`);
      return undefined;
    }
  }

  #mark(point: StoredPoint, { offsets, input, restore }: PointContents): void {
    const { world } = this.options;
    const inputStart = restore(input)?.startOffset ?? 0;
    if ([...offsets.values()].some((offset) => offset < inputStart))
      world.mark('a log start passed the offsets of a point');
    for (const backup of point.backups) {
      if (backup.partition > 0) world.mark('a point had a new partition');
      if (backup.kind !== 'compacted') continue;
      if (backup.segments.length > 1) world.mark('a compacted partition had several backup segments');
      if (backup.compactedOffset > 0) world.mark('a compacted partition was uploaded again');
    }
  }
}
