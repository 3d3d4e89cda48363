import { emptyRemoteLog, hasRemoteRecords, maxOffset, type RemoteLogState } from '@milena/model';
import {
  isObjectLost,
  parseObjectName,
  readManifest,
  segmentKeys,
  stateOfManifest,
  type RemoteResult,
  type RemoteSegment,
} from '@milena/remote-log';
import { findRemoteLog, type FoundRemoteLog, type RemoteLogQuery } from './find-remote-log';

/** A partition to restore from a recovery point. */
export interface PointLogQuery extends RemoteLogQuery {
  /** The remote log in the point; undefined if the point does not protect the partition. */
  readonly point: RemoteLogState | undefined;
  /** Whether the records after the point are left out. */
  readonly isExact: boolean;
}

/**
 * Finds the remote log that a restore uses: the records of the point and, unless `isExact`, the later ones that continue
 * them. It includes records that were deleted after the point while their objects exist, because the point's group offsets
 * may be below them. Fails only if the store does.
 */
export async function findPointLog(query: PointLogQuery, signal: AbortSignal): Promise<RemoteResult<FoundRemoteLog>> {
  const { store, partition, point, isExact } = query;
  const known = point === undefined || (query.known?.version ?? -1) > point.version ? query.known : point;
  const newest = await findRemoteLog({ store, partition, known }, signal);
  if (!newest.ok || point === undefined) return newest;
  if (isExact && hasDiverged(newest.value, point))
    return findRemoteLog({ store, partition, known: point, onlyKnown: ['manifest', 'index'] }, signal);
  const hasStart = ({ state }: FoundRemoteLog): boolean =>
    state.startOffset <= point.startOffset && hasRemoteRecords(state);
  const ofNewest = { ok: true, value: isExact ? cutAt(newest.value, query, point) : newest.value } as const;
  if (hasStart(newest.value) || !hasRemoteRecords(point)) return ofNewest;
  const manifest = await readManifest({ store, partition, signal }, point.manifest);
  if (!manifest.ok) return isObjectLost(manifest.error) ? ofNewest : manifest;
  // After a deletion of records that were not uploaded yet, the later segments do not continue the point's.
  const scopes = [...(isExact ? [] : [['manifest'] as const]), ['manifest', 'index'] as const];
  for (const onlyKnown of scopes) {
    const found = await findRemoteLog({ store, partition, known: point, onlyKnown }, signal);
    if (!found.ok) return found;
    if (!hasStart(found.value) || found.value.losses.length > 0) continue;
    const state = { ...found.value.state, version: newest.value.state.version };
    const hasLaterRecords =
      !isExact && hasRemoteRecords(newest.value.state) && newest.value.state.endOffset > state.endOffset;
    return { ok: true, value: { ...found.value, state, hasLaterRecords, losses: isExact ? [] : newest.value.losses } };
  }
  return ofNewest;
}

/** Whether the offsets of the point now have other records or none, as after a restore of an earlier point. */
function hasDiverged({ state, segments }: FoundRemoteLog, point: RemoteLogState): boolean {
  const ownerOf = (name: string): string | undefined => parseObjectName(name)?.ownerTag;
  const isReplacement = ({ name, baseOffset }: RemoteSegment): boolean =>
    baseOffset < point.endOffset && name > point.manifest && ownerOf(name) !== ownerOf(point.manifest);
  return hasRemoteRecords(point) && (state.endOffset < point.endOffset || segments.some(isReplacement));
}

/** Leaves out the segments after the point. */
function cutAt(found: FoundRemoteLog, { partition }: RemoteLogQuery, point: RemoteLogState): FoundRemoteLog {
  if (found.state.endOffset <= point.endOffset) return found;
  const { version } = found.state;
  const startOffset = maxOffset(found.state.startOffset, point.startOffset);
  const segments = found.segments.filter(({ endOffset }) => startOffset < endOffset && endOffset <= point.endOffset);
  const last = segments.at(-1);
  const isShort = startOffset < point.endOffset && last?.endOffset !== point.endOffset;
  const losses = [
    ...found.losses,
    ...(isShort ? [`No segment ends at offset ${point.endOffset}, where the point does.`] : []),
  ];
  const keys = new Set(segmentKeys(partition, segments));
  const cut = { ...found, segments, losses, objects: new Map([...found.objects].filter(([key]) => keys.has(key))) };
  const state = emptyRemoteLog(version, point.endOffset);
  if (last === undefined) return { ...cut, needsManifest: false, state, isDeleted: hasRemoteRecords(found.state) };
  const manifest = { ...partition, name: last.name, topicName: '', startOffset, pages: [], segments };
  return { ...cut, needsManifest: true, state: { ...stateOfManifest(manifest), version } };
}
