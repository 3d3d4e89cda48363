import type { Uuid } from '@milena/model';
import type { ObjectStore } from '@milena/platform';
import { BACKUP_PREFIX, listObjects, type RemoteResult } from '@milena/remote-log';

/** A part of the backup that one broker writes: the metadata, the schemas, or one partition of `__consumer_offsets`. */
export type BackupPart = 'metadata' | 'schemas' | `offsets/${number}`;

/**
 * Identifies one upload of a part. Of two uploads, the newer one has the greater `generation`, then `epoch`, `offset` and
 * `position`. No clock decides, so a write that lands late, or comes from a former leader, cannot replace a newer one.
 */
export interface BackupVersion {
  readonly part: BackupPart;
  /** The generation of the writer's cluster: see `RestoreState`. */
  readonly generation: number;
  /** The position of the writer's image in the metadata log. A leader's image is newer than its predecessor's. */
  readonly epoch: number;
  readonly offset: number;
  /** The offset up to which the writer had read the part's partition; 0 for the metadata. */
  readonly position: number;
  /** The writer's wall clock, in milliseconds since 1970. */
  readonly timeMs: number;
  /** The topic of the part's partition, and the leader epoch in which the writer read it; undefined for the metadata. */
  readonly origin: { readonly topicId: Uuid; readonly leaderEpoch: number } | undefined;
}

const KEY =
  /^backup\/(metadata|schemas|offsets\/(?:0|[1-9]\d{0,8}))\/(\d{9})-(\d{10})-(\d{15})-(\d{15})-(\d{14})(?:-(\d{10})-([\w-]{22}))?$/;

/** Returns the key of an upload. The keys of a part sort from the oldest to the newest. */
export function backupKey({ part, generation, epoch, offset, position, timeMs, origin }: BackupVersion): string {
  const digits = (value: number, count: number): string => String(Math.floor(value)).padStart(count, '0');
  const numbers = [digits(generation, 9), digits(epoch, 10), digits(offset, 15), digits(position, 15)];
  const suffix = origin === undefined ? '' : `-${digits(origin.leaderEpoch, 10)}-${origin.topicId}`;
  return `${BACKUP_PREFIX}${part}/${numbers.join('-')}-${digits(timeMs, 14)}${suffix}`;
}

/** Returns the key of an empty object that protects an upload from deletion, until an operator deletes it. */
export function pinKey(version: BackupVersion): string {
  return `${backupKey(version)}.pinned`;
}

/** Splits a key into its parts. Returns undefined for a key that `backupKey` does not produce. */
export function parseBackupKey(key: string): BackupVersion | undefined {
  const [, part, ...fields] = KEY.exec(key) ?? [];
  const [generation = 0, epoch = 0, offset = 0, position = 0, timeMs = 0, leaderEpoch = 0] = fields.map(Number);
  const topicId = fields.at(-1);
  const origin = topicId === undefined ? undefined : { topicId, leaderEpoch };
  return part === undefined
    ? undefined
    : { part: part as BackupPart, generation, epoch, offset, position, timeMs, origin };
}

/** Sorts uploads, also of different parts, from the newest to the oldest. */
export function newestFirst(left: BackupVersion, right: BackupVersion): number {
  const fields = ['generation', 'epoch', 'offset', 'position', 'timeMs'] as const;
  return fields.reduce((order, field) => order || right[field] - left[field], 0);
}

interface ListedBackup extends BackupVersion {
  /** Whether the store has the object of `pinKey`. */
  readonly isPinned: boolean;
}

/** The uploads in a store by part, the newest first. No list is empty. */
export type BackupListing = ReadonlyMap<BackupPart, readonly ListedBackup[]>;

/** Lists the uploads of all parts. */
export async function listBackups(store: ObjectStore, signal: AbortSignal): Promise<RemoteResult<BackupListing>> {
  const objects = await listObjects({ store, signal }, BACKUP_PREFIX);
  if (!objects.ok) return objects;
  const listing = new Map<BackupPart, ListedBackup[]>();
  for (const key of [...objects.value.keys()].reverse()) {
    const version = parseBackupKey(key);
    if (version === undefined) continue;
    const versions = listing.get(version.part) ?? [];
    versions.push({ ...version, isPinned: objects.value.has(pinKey(version)) });
    listing.set(version.part, versions);
  }
  return { ok: true, value: listing };
}

/** Returns the highest generation of any upload; 0 if there is none. */
export function highestGeneration(listing: BackupListing): number {
  return [...listing.values()].reduce((highest, [newest]) => Math.max(highest, newest?.generation ?? 0), 0);
}
