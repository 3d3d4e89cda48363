import { emptyRemoteLog, REMOTE_LOG_VERSION_STEP, ZERO_OFFSET, type Offset, type RemoteLogState } from '@milena/model';
import type { ObjectStore } from '@milena/platform';
import {
  allSegments,
  chainEndingWith,
  isObjectLost,
  listObjects,
  readLinkedSegments,
  segmentKeys,
  type Listing,
  objectKey,
  parseObjectKey,
  partitionPrefix,
  readIndex,
  readManifest,
  readPage,
  stateOfManifest,
  type ParsedKey,
  type RemoteAccess,
  type RemotePartition,
  type RemoteResult,
  type RemoteSegment,
} from '@milena/remote-log';

/** A running source deletes objects between the pages of a listing, so a defect counts only if it persists. */
const LISTINGS_MAX = 4;

/** What a store has of one partition. */
export interface FoundRemoteLog {
  /** The state to restore. */
  readonly state: RemoteLogState;
  /** Whether no manifest lists `segments`. The caller must then write one, and replace the name in `state`. */
  readonly needsManifest: boolean;
  /** The highest leader epoch of any object. */
  readonly leaderEpoch: number;
  /** The segments of `state`, oldest first. */
  readonly segments: readonly RemoteSegment[];
  /** The sizes of the existing objects of `state` by key: the manifest, its pages, and the segments, oldest first. */
  readonly objects: ReadonlyMap<string, number>;
  /** Why `state` may have fewer records than the source had committed; empty if there is no sign of that. */
  readonly losses: readonly string[];
  /** Set if `state` has no records because a later manifest starts after them, which shows that they were deleted. */
  readonly isDeleted?: boolean;
  /** Set if later records were uploaded after an offset gap, and are left out in favour of a recovery point's. */
  readonly hasLaterRecords?: boolean;
}

/** A manifest that is intact, as are its pages, or a sequence of segments whose manifest is lost or was never written. */
interface Candidate extends Pick<FoundRemoteLog, 'state' | 'needsManifest' | 'segments' | 'objects'> {
  readonly origin: ParsedKey;
  /** The segments of which an object is missing or has the wrong size, or the last one if its index is corrupt. */
  readonly missing: readonly RemoteSegment[];
}

/** The partition to examine, and the state that the source had committed when it last backed up its metadata. */
export interface RemoteLogQuery {
  readonly store: ObjectStore;
  readonly partition: RemotePartition;
  readonly known: RemoteLogState | undefined;
  /** If set, the objects of these kinds count only up to the manifest of `known`. */
  readonly onlyKnown?: readonly ParsedKey['kind'][];
}

/**
 * Finds the newest complete manifest of a partition in a listing, and the segments that were uploaded after it. It
 * downloads manifests, pages and indexes, but no records. Fails only if the store does.
 */
export async function findRemoteLog(query: RemoteLogQuery, signal: AbortSignal): Promise<RemoteResult<FoundRemoteLog>> {
  const access = { store: query.store, partition: query.partition, signal };
  for (let attempt = 1, formerKeys = ''; ; attempt += 1) {
    const listing = await listObjects(access, partitionPrefix(query.partition));
    if (!listing.ok) return listing;
    const found = await choose(access, query, listing.value);
    if (!found.ok || found.value.losses.length === 0 || attempt === LISTINGS_MAX) return found;
    const keys = [...listing.value.keys()].join();
    if (keys === formerKeys) return found;
    formerKeys = keys;
  }
}

/** The best candidate so far, and what is wrong with it and with the newer manifests. */
interface Choice {
  readonly chosen: Candidate | undefined;
  /** `isUnreadable` means that the manifest itself or one of its pages is lost. */
  readonly defects: readonly { readonly origin: ParsedKey; readonly message: string; readonly isUnreadable: boolean }[];
}

/** `keys` are those of `listing` that may be part of the remote log. */
async function chooseManifest(
  access: RemoteAccess,
  keys: readonly ParsedKey[],
  listing: Listing,
): Promise<RemoteResult<Choice>> {
  const defects: Choice['defects'][number][] = [];
  let chosen: Candidate | undefined;
  for (const origin of keys.filter((key) => key.kind === 'manifest').reverse()) {
    // A leader's failed attempts have the version of its next commit. The one that reaches furthest has all records.
    const complete = chosen?.missing.length === 0 ? chosen : undefined;
    if (complete !== undefined && !isSameCommit(complete.origin, origin)) break;
    const candidate = await readCandidate(access, origin, listing);
    if (!candidate.ok && !isObjectLost(candidate.error)) return candidate;
    if (candidate.ok && candidate.value.missing.length === 0) {
      if (candidate.value.state.endOffset > (complete?.state.endOffset ?? -1)) chosen = candidate.value;
      continue;
    }
    if (candidate.ok) chosen ??= candidate.value;
    defects.push({
      origin,
      message: candidate.ok ? missingText(candidate.value) : candidate.error.message,
      isUnreadable: !candidate.ok,
    });
  }
  return { ok: true, value: { chosen, defects } };
}

/** Adds the segments that are newer than the chosen manifest. Only committed records are ever uploaded. */
async function addNewerSegments(
  access: RemoteAccess,
  { chosen, defects }: Choice,
  {
    keys,
    listing,
    knownStart,
  }: { readonly keys: readonly ParsedKey[]; readonly listing: Listing; readonly knownStart: Offset },
): Promise<RemoteResult<Choice>> {
  const newer = keys.filter(({ kind, version }) => kind === 'index' && version > (chosen?.origin.version ?? 0));
  const segments = await readLinkedSegments(
    access,
    listing,
    newer.map(({ name }) => name),
  );
  if (!segments.ok) return segments;
  const origin = newer.findLast(({ name }) => segments.value.has(name));
  const last = origin && segments.value.get(origin.name);
  if (origin === undefined || last === undefined || last.endOffset <= (chosen?.state.endOffset ?? 0))
    return { ok: true, value: { chosen, defects } };
  const chain = chainEndingWith(last, segments.value, knownStart);
  const [first = last] = chain;
  // A segment has no predecessor if retention had emptied the remote log, whose objects a recovery point may still hold.
  const isNext = first.previous === '' || first.previous === chosen?.segments.at(-1)?.name;
  const base = isNext && first.baseOffset === chosen?.state.endOffset ? chosen : undefined;
  const isLinked = base !== undefined || first.previous === '' || first.baseOffset <= knownStart;
  const gap = {
    origin,
    message: `The segment before offset ${first.baseOffset} is missing or corrupt.`,
    isUnreadable: false,
  };
  if (!isLinked && chosen !== undefined) return { ok: true, value: { chosen, defects: [...defects, gap] } };
  const all = [...(base?.segments ?? []), ...chain];
  const startOffset = base?.state.startOffset ?? first.baseOffset;
  const state = stateOfManifest({
    ...access.partition,
    name: last.name,
    topicName: '',
    startOffset,
    pages: [],
    segments: all,
  });
  const objects = new Map(
    segmentKeys(access.partition, all).flatMap((key) => (listing.has(key) ? [[key, listing.get(key) ?? 0]] : [])),
  );
  const rebuilt = { origin, state, needsManifest: true, segments: all, objects, missing: base?.missing ?? [] };
  const remaining = defects.filter((defect) => !defect.isUnreadable || defect.origin.version > origin.version);
  return { ok: true, value: { chosen: rebuilt, defects: isLinked ? remaining : [...remaining, gap] } };
}

async function choose(
  access: RemoteAccess,
  { known, onlyKnown = [] }: RemoteLogQuery,
  listing: Listing,
): Promise<RemoteResult<FoundRemoteLog>> {
  const keys = [...listing.keys()].flatMap((key) => parseObjectKey(key) ?? []);
  const isLater = ({ kind, name }: ParsedKey): boolean => onlyKnown.includes(kind) && name > (known?.manifest ?? '');
  const possible = keys.filter((key) => !isAbandoned(key, known) && !isLater(key));
  // Retention and DeleteRecords can move the start without a new manifest.
  const knownStart = known?.startOffset ?? ZERO_OFFSET;
  const ofManifests = await chooseManifest(access, possible, listing);
  const choice = ofManifests.ok
    ? await addNewerSegments(access, ofManifests.value, { keys: possible, listing, knownStart })
    : ofManifests;
  if (!choice.ok) return choice;
  const { chosen, defects } = choice.value;
  // A deposed leader's late manifest was never committed, and its successor deletes the segment that it adds.
  const isDeposed = ({ leaderEpoch }: ParsedKey): boolean => leaderEpoch < (chosen?.origin.leaderEpoch ?? 0);
  const losses = defects.filter(({ origin }) => !isDeposed(origin)).map(({ message }) => message);
  const version =
    keys.reduce((highest, key) => Math.max(highest, key.version), known?.version ?? 0) + REMOTE_LOG_VERSION_STEP;
  const leaderEpoch = keys.reduce((highest, key) => Math.max(highest, key.leaderEpoch), 0);
  if (chosen === undefined || chosen.state.endOffset <= knownStart) {
    // Without any object, retention may have emptied the remote log since the backup. The caller decides that.
    if (known !== undefined && known.endOffset > knownStart && keys.length > 0)
      losses.push(`No intact manifest or segment has the offsets ${knownStart} to ${known.endOffset - 1}.`);
    const state = emptyRemoteLog(version, known?.endOffset ?? ZERO_OFFSET);
    return { ok: true, value: { state, needsManifest: false, leaderEpoch, segments: [], objects: new Map(), losses } };
  }
  const startOffset = Math.max(chosen.state.startOffset, knownStart) as Offset;
  if (known !== undefined && known.endOffset > chosen.state.endOffset)
    losses.push(`The source had uploaded the offsets up to ${known.endOffset - 1}.`);
  const { needsManifest, objects } = chosen;
  // A manifest must begin with the segment that has its start offset.
  const segments = chosen.segments.filter(({ endOffset }) => !needsManifest || endOffset > startOffset);
  return {
    ok: true,
    value: { state: { ...chosen.state, version, startOffset }, needsManifest, leaderEpoch, segments, objects, losses },
  };
}

function isSameCommit(left: ParsedKey, right: ParsedKey): boolean {
  return left.version === right.version && left.leaderEpoch === right.leaderEpoch;
}

/** Whether the backup shows that an object was never committed, or belongs to a remote log that was emptied since. */
function isAbandoned({ version, name }: ParsedKey, known: RemoteLogState | undefined): boolean {
  return known !== undefined && version <= known.version && name > known.manifest;
}

async function readCandidate(
  access: RemoteAccess,
  origin: ParsedKey,
  listing: Listing,
): Promise<RemoteResult<Candidate>> {
  const manifest = await readManifest(access, origin.name);
  if (!manifest.ok) return manifest;
  const objects = new Map<string, number>();
  const has = (name: string, kind: ParsedKey['kind'], expectedBytes?: number): boolean => {
    const key = objectKey(access.partition, name, kind);
    const sizeBytes = listing.get(key);
    if (sizeBytes !== undefined) objects.set(key, sizeBytes);
    return sizeBytes === expectedBytes;
  };
  has(origin.name, 'manifest');
  const all = await allSegments(manifest.value, (page) => readPage(access, page));
  if (!all.ok) return all;
  for (const page of manifest.value.pages) has(page.name, 'page');
  const segments = all.value;
  const index = await readIndex(access, segments.at(-1) as RemoteSegment);
  if (!index.ok && !isObjectLost(index.error)) return index;
  const missing = segments.filter(({ name, sizeBytes, indexBytes }, at) =>
    [has(name, 'log', sizeBytes), has(name, 'index', indexBytes), index.ok || at < segments.length - 1].includes(false),
  );
  return {
    ok: true,
    value: { origin, state: stateOfManifest(manifest.value), needsManifest: false, segments, objects, missing },
  };
}

function missingText({ origin, missing }: Candidate): string {
  const offsets = `between the offsets ${missing[0]?.baseOffset} and ${(missing.at(-1)?.endOffset ?? 0) - 1}`;
  return `The manifest ${origin.name} refers to ${missing.length} missing or corrupt segment(s) ${offsets}.`;
}
