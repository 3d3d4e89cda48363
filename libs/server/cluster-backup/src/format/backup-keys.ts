import type { ObjectStore } from '@milena/platform';
import { BACKUP_PREFIX, type RemoteResult } from '@milena/remote-log';
import { listObjects, type StoreCaller } from '../store-calls';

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
}

const KEY = /^backup\/(metadata|schemas|offsets\/(?:0|[1-9]\d{0,8}))\/(\d{9})-(\d{10})-(\d{15})-(\d{15})-(\d{14})$/;

/** Returns the key of an upload. The keys of a part sort from the oldest to the newest. */
export function backupKey({ part, generation, epoch, offset, position, timeMs }: BackupVersion): string {
  const digits = (value: number, count: number): string => String(Math.floor(value)).padStart(count, '0');
  const numbers = [digits(generation, 9), digits(epoch, 10), digits(offset, 15), digits(position, 15)];
  return `${BACKUP_PREFIX}${part}/${numbers.join('-')}-${digits(timeMs, 14)}`;
}

/** Returns the key of an empty object that protects an upload from deletion, until an operator deletes it. */
export function pinKey(version: BackupVersion): string {
  return `${backupKey(version)}.pinned`;
}

/** Splits a key into its parts. Returns undefined for a key that `backupKey` does not produce. */
export function parseBackupKey(key: string): BackupVersion | undefined {
  const [, part, ...numbers] = KEY.exec(key) ?? [];
  const [generation = 0, epoch = 0, offset = 0, position = 0, timeMs = 0] = numbers.map(Number);
  return part === undefined ? undefined : { part: part as BackupPart, generation, epoch, offset, position, timeMs };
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
export async function listBackups(caller: StoreCaller, store: ObjectStore): Promise<RemoteResult<BackupListing>> {
  const objects = await listObjects(caller, store, BACKUP_PREFIX);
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
