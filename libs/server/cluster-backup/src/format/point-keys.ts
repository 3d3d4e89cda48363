import { isUuid, type Uuid } from '@milena/model';
import type { ObjectStore } from '@milena/platform';
import { parsePointName } from '@milena/recovery-points';
import { BACKUP_PREFIX, listObjects, type RemotePartition, type RemoteResult } from '@milena/remote-log';

/** The key of a recovery point is this prefix and its name. */
export const POINTS_PREFIX = `${BACKUP_PREFIX}points/`;
/** An empty object with this prefix and a topic id records that an operator has purged the deleted topic. */
export const PURGED_PREFIX = `${BACKUP_PREFIX}purged/`;
/** The prefix of all backup segments. It is outside `BACKUP_PREFIX`, which brokers list often. */
export const COMPACTED_PREFIX = 'compacted/';

/** `GENERATION-SEQUENCE-RANDOM`: the rank of the point for which a backup segment was uploaded, and 16 digits. */
const SEGMENT_NAME = /^(\d{9}-\d{12})-[0-9a-f]{16}$/;

/** Returns the key of a backup segment: `compacted/TOPIC-ID/PARTITION/NAME`. */
export function backupSegmentKey({ topicId, partition }: RemotePartition, name: string): string {
  return `${COMPACTED_PREFIX}${topicId}/${partition}/${name}`;
}

/** Returns the topic id and the `pointRank` in a key of `backupSegmentKey`; undefined for any other key. */
export function parseBackupSegmentKey(key: string): { readonly topicId: Uuid; readonly rank: string } | undefined {
  const [, topicId = '', name = ''] = /^compacted\/([^/]+)\/\d{1,10}\/([^/]+)$/.exec(key) ?? [];
  const rank = SEGMENT_NAME.exec(name)?.[1];
  return rank === undefined || !isUuid(topicId) ? undefined : { topicId, rank };
}

/** Returns the names of the recovery points in a store, the oldest first. */
export async function listPoints(store: ObjectStore, signal: AbortSignal): Promise<RemoteResult<readonly string[]>> {
  const listing = await listObjects({ store, signal }, POINTS_PREFIX);
  if (!listing.ok) return listing;
  const names = Array.from(listing.value.keys(), (key) => key.slice(POINTS_PREFIX.length));
  return { ok: true, value: names.filter((name) => parsePointName(name) !== undefined) };
}

/** Returns the time of the point `name`, in milliseconds since 1970; -1 if there is no such name. */
export function pointTimeMs(name: string | undefined): number {
  return parsePointName(name ?? '')?.timeMs ?? -1;
}

/** Returns the `timeText` of the point `name`. */
export function pointTimeText(name: string | undefined): string {
  return timeText(pointTimeMs(name));
}

/** Returns a time in ISO 8601, as `--as-of` takes it. */
export function timeText(timeMs: number): string {
  // eslint-disable-next-line no-restricted-globals -- this formats a given time, and reads no clock
  return new Date(timeMs).toISOString();
}
