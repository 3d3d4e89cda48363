import { isUuid, type Uuid } from '@milena/model';
import type { Random } from '@milena/platform';

/** The prefix of the objects of all topics. */
export const TOPICS_PREFIX = 'topics/';

/** The prefix of the objects that `cluster-backup` writes. */
export const BACKUP_PREFIX = 'backup/';

/** Identifies the remote log of a partition. A topic that is deleted and created again has another id. */
export interface RemotePartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

/** What an object of a remote log holds: a segment's batches, its index, a manifest, or a full page of a manifest. */
export type ObjectKind = 'log' | 'index' | 'manifest' | 'page';

/** The commit that an object was written for. */
export interface ObjectOrigin {
  /** The `RemoteLogState.version` that the commit has, or would have had. */
  readonly version: number;
  /** The leader epoch of the writer. */
  readonly leaderEpoch: number;
  /** The `RemoteStorageState.ownerTag` of the writer's cluster. */
  readonly ownerTag: string;
}

/** The parts of the key of an object of a remote log. */
export interface ParsedKey extends RemotePartition, ObjectOrigin {
  readonly name: string;
  readonly kind: ObjectKind;
}

const NAME = /^(\d{12})-(\d{10})-([0-9a-f]{8})[0-9a-f]{8}$/;
const MARKER = /^(.+)\.([0-9a-f]{8})-(\d{1,15})\.unexplained$/;
const KEY = /^topics\/([^/]+)\/(0|[1-9]\d{0,9})\/([^/.]+)\.(log|index|manifest|page)$/;

/** Returns a name that no other attempt has used: `VERSION-EPOCH-TAGRANDOM`. Names sort by version, then by epoch. */
export function newObjectName({ version, leaderEpoch, ownerTag }: ObjectOrigin, random: Random): string {
  const unique = ownerTag.padStart(8, '0') + Buffer.from(random.bytes(4)).toString('hex');
  return `${versionPrefix(version)}-${String(leaderEpoch).padStart(10, '0')}-${unique}`;
}

/** Returns the beginning of the names with this version. It sorts before all of them, and after all lower versions. */
export function versionPrefix(version: number): string {
  return String(version).padStart(12, '0');
}

/** Returns the origin in an object name, or undefined if `name` is not one. */
export function parseObjectName(name: string): ObjectOrigin | undefined {
  const match = NAME.exec(name);
  return match === null
    ? undefined
    : { version: Number(match[1]), leaderEpoch: Number(match[2]), ownerTag: match[3] ?? '' };
}

/** Returns the prefix of all objects of a topic, with a slash at the end. */
export function topicPrefix(topicId: Uuid): string {
  return `${TOPICS_PREFIX}${topicId}/`;
}

/** Returns the prefix of all objects of a partition, with a slash at the end. */
export function partitionPrefix({ topicId, partition }: RemotePartition): string {
  return `${topicPrefix(topicId)}${partition}/`;
}

/** Returns the key of an object: `topics/TOPIC-ID/PARTITION/NAME.KIND`. */
export function objectKey(partition: RemotePartition, name: string, kind: ObjectKind): string {
  return `${partitionPrefix(partition)}${name}.${kind}`;
}

/** Splits a key into its parts. Returns undefined for a key that `objectKey` does not produce. */
export function parseObjectKey(key: string): ParsedKey | undefined {
  const [, topicId = '', partition, name = '', kind] = KEY.exec(key) ?? [];
  const origin = parseObjectName(name);
  if (origin === undefined || !isUuid(topicId)) return undefined;
  return { topicId, partition: Number(partition), name, kind: kind as ObjectKind, ...origin };
}

/** An empty object that records that the owner `ownerTag` could not explain the segment `name`. */
export interface Marker {
  readonly name: string;
  readonly ownerTag: string;
  /** When the segment's retention began, in milliseconds since 1970; 0 if it has not begun. */
  readonly sinceMs: number;
}

/** Returns the key of a marker. */
export function markerKey(partition: RemotePartition, { name, ownerTag, sinceMs }: Marker): string {
  return `${partitionPrefix(partition)}${name}.${ownerTag.padStart(8, '0')}-${Math.floor(sinceMs)}.unexplained`;
}

/** Splits a key of `markerKey` into its parts. Returns undefined for any other key. */
export function parseMarkerKey(key: string): Marker | undefined {
  const [, base, ownerTag = '', sinceMs] = MARKER.exec(key) ?? [];
  const segment = base === undefined ? undefined : parseObjectKey(`${base}.log`);
  return segment && { name: segment.name, ownerTag, sinceMs: Number(sinceMs) };
}
