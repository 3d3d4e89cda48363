import { addOffset, failure, hasRemoteRecords, success, type RemoteLogState, type Result } from '@milena/model';
import {
  chainEndingWith,
  hasSegments,
  listObjects,
  parseObjectKey,
  partitionPrefix,
  readLinkedSegments,
  stateOfManifest,
  writeRebuiltManifest,
  type LinkedSegment,
} from '@milena/remote-log';
import type { ManifestRebuild } from '../remote-log-status';
import type { Committer } from './committer';
import type { GarbageCollector } from './garbage-collector';
import type { LeaderContext } from './leader-context';
import { nameAfter } from './remote-log-writer';

interface Parts {
  readonly committer: Committer;
  readonly garbage: GarbageCollector;
}

/**
 * Rebuilds the manifest and the pages of a partition from the indexes of its segments, unless they are intact. It also adds
 * uploaded segments that close a gap before the leader's local records. It never drops an offset, and reads no records.
 * Fails with CORRUPT_MESSAGE if a segment is missing.
 */
export async function rebuildManifest(
  context: LeaderContext,
  { committer, garbage }: Parts,
  validateOnly: boolean,
): Promise<Result<ManifestRebuild>> {
  const { access, partition, ownership, limits } = context;
  const { committed: state, hasGap } = partition.tiering;
  const isIntact =
    state !== undefined && hasRemoteRecords(state)
      ? await hasSegments(access, state, { from: state.startOffset, to: state.endOffset })
      : success(true);
  if (!isIntact.ok) return failure('KAFKA_STORAGE_ERROR', isIntact.error.message);
  if (state === undefined && hasGap)
    return failure(
      'POLICY_VIOLATION',
      ownership.lastError?.message ?? 'The remote log is not created yet. Repeat the command.',
    );
  if (state === undefined || (isIntact.value && !hasGap)) return success({ isNeeded: false, state });
  const chain = await findSegments(context, state, garbage.queuedKeys);
  if (!chain.ok) return chain;
  const log = { topicName: partition.topicPartition.topic, startOffset: state.startOffset, segments: chain.value };
  if (isIntact.value && chain.value.at(-1)?.endOffset === state.endOffset) return gapFailure(context);
  if (validateOnly) {
    const manifest = { ...access.partition, ...log, name: nameAfter(context, state), pages: [] };
    return success({ isNeeded: true, state: stateOfManifest(manifest) });
  }
  if (!(await ownership.check()))
    return failure('POLICY_VIOLATION', ownership.lastError?.message ?? 'The broker is stopping.');
  return committer.inTurn(async () => {
    if (partition.tiering.committed !== state)
      return failure('INVALID_UPDATE_VERSION', 'The remote log has changed meanwhile. Repeat the command.');
    const newName = (): string => nameAfter(context, state);
    const manifest = await writeRebuiltManifest(access, {
      ...log,
      segmentsPerPage: limits.remoteSegmentsPerPage,
      newName,
    });
    garbage.suspectGarbage();
    if (!manifest.ok) return failure('KAFKA_STORAGE_ERROR', manifest.error.message);
    const next = stateOfManifest(manifest.value);
    const failed = await committer.commit(next, next.endOffset > state.endOffset ? state.endOffset : undefined);
    return failed === undefined ? success({ isNeeded: true, state: next }) : failure('NOT_CONTROLLER', failed.message);
  });
}

/** Returns the segments from the start of the remote log to its end, or to the end of the gap after it. */
async function findSegments(
  context: LeaderContext,
  state: RemoteLogState,
  queuedKeys: ReadonlySet<string>,
): Promise<Result<readonly LinkedSegment[]>> {
  const { access, partition } = context;
  const listing = await listObjects(access, partitionPrefix(access.partition));
  if (!listing.ok) return failure('KAFKA_STORAGE_ERROR', listing.error.message);
  const objects = [...listing.value.keys()].flatMap((key) => (queuedKeys.has(key) ? [] : (parseObjectKey(key) ?? [])));
  const names = objects.filter(({ kind }) => kind === 'index').map(({ name }) => name);
  const segments = await readLinkedSegments(access, listing.value, names);
  if (!segments.ok) return failure('KAFKA_STORAGE_ERROR', segments.error.message);
  const newestFirst = [...segments.value.values()].reverse();
  const chainOf = (last: LinkedSegment): LinkedSegment[] => chainEndingWith(last, segments.value, state.startOffset);
  const isComplete = ([first]: readonly LinkedSegment[]): boolean =>
    (first?.baseOffset ?? Infinity) <= state.startOffset;
  const isRemoteEnd = ({ name, endOffset, lastEpoch }: LinkedSegment): boolean =>
    name <= state.manifest && endOffset === state.endOffset && lastEpoch === state.lastEpoch;
  const { log, tiering } = partition;
  const closesGap = ({ endOffset, lastEpoch }: LinkedSegment): boolean =>
    endOffset >= log.localLogStartOffset &&
    endOffset <= log.logEndOffset &&
    log.epochAt(addOffset(endOffset, -1)) === lastEpoch;
  const extension = newestFirst.find((last) => tiering.hasGap && closesGap(last));
  const extended = extension === undefined ? [] : chainOf(extension);
  if (isComplete(extended) && (!hasRemoteRecords(state) || extended.some(isRemoteEnd))) return success(extended);
  if (!hasRemoteRecords(state)) return gapFailure(context);
  const last = newestFirst.find(isRemoteEnd);
  const chain = last === undefined ? [] : chainOf(last);
  if (isComplete(chain)) return success(chain);
  // The lost commits may have turned tiering off and on, which replaces all segments.
  if (isComplete(extended)) return success(extended);
  return missingSegmentFailure(context, chain[0]?.baseOffset ?? state.endOffset);
}

function missingSegmentFailure({ partition: { log } }: LeaderContext, intactFrom: number): Result<never> {
  const { localLogStartOffset } = log;
  const problem = `The segment before offset ${intactFrom} is missing or corrupt in the object store. Put its objects back`;
  const remedy =
    localLogStartOffset < intactFrom
      ? `. The leader's disk has the offsets from ${localLogStartOffset} on, and retains them. Turning tiered storage off and on uploads them again, but DELETES the records before LOCAL FROM in EVERY partition of the topic; see \`milena topic describe\`.`
      : ", and repeat the command. If a follower's disk still has those records, elect that replica. Otherwise give up the records before that offset with `milena topic delete-records`.";
  return failure('CORRUPT_MESSAGE', problem + remedy);
}

function gapFailure({ partition: { tiering, log } }: LeaderContext): Result<never> {
  const offsets = `${tiering.uploadOffset} to ${log.localLogStartOffset - 1}`;
  return failure('CORRUPT_MESSAGE', `Neither the leader's disk nor the object store has the offsets ${offsets}.`);
}
