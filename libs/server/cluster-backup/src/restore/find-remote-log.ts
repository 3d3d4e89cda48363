import { emptyRemoteLog, ZERO_OFFSET, type Offset, type RemoteLogState } from '@milena/model';
import type { ObjectStore } from '@milena/platform';
import {
  isObjectLost,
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
import { listObjects, withRetries, type StoreCaller } from '../store-calls';

/**
 * How far a restored remote log's version is above those in its objects. What the source writes until it notices the
 * take-over is then garbage, and a later restore does not prefer it.
 */
const VERSION_STEP = 1_000_000;
/** A running source deletes objects between the pages of a listing, so a defect counts only if it persists. */
const LISTINGS_MAX = 4;

/** What a store has of one partition. */
export interface FoundRemoteLog {
  /** The state to restore. */
  readonly state: RemoteLogState;
  /** The highest leader epoch of any object. */
  readonly leaderEpoch: number;
  /** The segments of `state`, oldest first. */
  readonly segments: readonly RemoteSegment[];
  /** The sizes of the existing objects of `state` by key: the manifest, its pages, and the segments, oldest first. */
  readonly objects: ReadonlyMap<string, number>;
  /** Why `state` may have fewer records than the source had committed; empty if there is no sign of that. */
  readonly losses: readonly string[];
}

/** A manifest that is intact, as are its pages. */
interface Candidate extends Pick<FoundRemoteLog, 'state' | 'segments' | 'objects'> {
  readonly origin: ParsedKey;
  /** The segments of which an object is missing or has the wrong size, or the last one if its index is corrupt. */
  readonly missing: readonly RemoteSegment[];
}

/** The partition to examine, and the state that the source had committed when it last backed up its metadata. */
export interface RemoteLogQuery {
  readonly store: ObjectStore;
  readonly partition: RemotePartition;
  readonly known: RemoteLogState | undefined;
}

/**
 * Finds the newest complete manifest of a partition in a listing. It downloads manifests, pages and one index, but no
 * records. Fails only if the store does.
 */
export async function findRemoteLog(caller: StoreCaller, query: RemoteLogQuery): Promise<RemoteResult<FoundRemoteLog>> {
  for (let attempt = 1, formerKeys = ''; ; attempt += 1) {
    const listing = await listObjects(caller, query.store, partitionPrefix(query.partition));
    if (!listing.ok) return listing;
    const found = await choose(caller, query, listing.value);
    if (!found.ok || found.value.losses.length === 0 || attempt === LISTINGS_MAX) return found;
    const keys = [...listing.value.keys()].join();
    if (keys === formerKeys) return found;
    formerKeys = keys;
  }
}

async function choose(
  caller: StoreCaller,
  { store, partition, known }: RemoteLogQuery,
  listing: ReadonlyMap<string, number>,
): Promise<RemoteResult<FoundRemoteLog>> {
  const keys = [...listing.keys()].flatMap((key) => parseObjectKey(key) ?? []);
  const access = { store, partition, signal: caller.signal };
  const defects: { readonly origin: ParsedKey; readonly message: string }[] = [];
  let chosen: Candidate | undefined;
  for (const origin of keys.filter((key) => key.kind === 'manifest' && !isAbandoned(key, known)).reverse()) {
    // A leader's failed attempts have the version of its next commit. The one that reaches furthest has all records.
    const complete = chosen?.missing.length === 0 ? chosen : undefined;
    if (complete !== undefined && !isSameCommit(complete.origin, origin)) break;
    const candidate = await withRetries(caller, () => readCandidate(access, origin, listing));
    if (!candidate.ok && !isObjectLost(candidate.error)) return candidate;
    if (candidate.ok && candidate.value.missing.length === 0) {
      if (candidate.value.state.endOffset > (complete?.state.endOffset ?? -1)) chosen = candidate.value;
      continue;
    }
    if (candidate.ok) chosen ??= candidate.value;
    defects.push({ origin, message: candidate.ok ? missingText(candidate.value) : candidate.error.message });
  }
  // A deposed leader's late manifest was never committed, and its successor deletes the segment that it adds.
  const isDeposed = ({ leaderEpoch }: ParsedKey): boolean => leaderEpoch < (chosen?.origin.leaderEpoch ?? 0);
  const losses = defects.filter(({ origin }) => !isDeposed(origin)).map(({ message }) => message);
  const version = keys.reduce((highest, key) => Math.max(highest, key.version), known?.version ?? 0) + VERSION_STEP;
  const leaderEpoch = keys.reduce((highest, key) => Math.max(highest, key.leaderEpoch), 0);
  // Retention and DeleteRecords can move the start without a new manifest.
  const knownStart = known?.startOffset ?? ZERO_OFFSET;
  if (chosen === undefined || chosen.state.endOffset <= knownStart) {
    // Without any object, retention may have emptied the remote log since the backup. The caller decides that.
    if (known !== undefined && known.endOffset > knownStart && keys.length > 0)
      losses.push(`No intact manifest has the offsets ${knownStart} to ${known.endOffset - 1}.`);
    const state = emptyRemoteLog(version, known?.endOffset ?? ZERO_OFFSET);
    return { ok: true, value: { state, leaderEpoch, segments: [], objects: new Map(), losses } };
  }
  const startOffset = Math.max(chosen.state.startOffset, knownStart) as Offset;
  if (known !== undefined && known.endOffset > chosen.state.endOffset)
    losses.push(`The source had uploaded the offsets up to ${known.endOffset - 1}.`);
  const { segments, objects } = chosen;
  return {
    ok: true,
    value: { state: { ...chosen.state, version, startOffset }, leaderEpoch, segments, objects, losses },
  };
}

function isSameCommit(left: ParsedKey, right: ParsedKey): boolean {
  return left.version === right.version && left.leaderEpoch === right.leaderEpoch;
}

/** Whether the backup shows that a manifest was never committed, or belongs to a remote log that was emptied since. */
function isAbandoned({ version, name }: ParsedKey, known: RemoteLogState | undefined): boolean {
  return known !== undefined && version <= known.version && name > known.manifest;
}

async function readCandidate(
  access: RemoteAccess,
  origin: ParsedKey,
  listing: ReadonlyMap<string, number>,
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
  const segments: RemoteSegment[] = [];
  for (const page of manifest.value.pages) {
    const ofPage = await readPage(access, page);
    if (!ofPage.ok) return ofPage;
    has(page.name, 'page');
    segments.push(...ofPage.value);
  }
  segments.push(...manifest.value.segments);
  const index = await readIndex(access, segments.at(-1) as RemoteSegment);
  if (!index.ok && !isObjectLost(index.error)) return index;
  const missing = segments.filter(({ name, sizeBytes, indexBytes }, at) =>
    [has(name, 'log', sizeBytes), has(name, 'index', indexBytes), index.ok || at < segments.length - 1].includes(false),
  );
  return { ok: true, value: { origin, state: stateOfManifest(manifest.value), segments, objects, missing } };
}

function missingText({ origin, missing }: Candidate): string {
  const offsets = `between the offsets ${missing[0]?.baseOffset} and ${(missing.at(-1)?.endOffset ?? 0) - 1}`;
  return `The manifest ${origin.name} refers to ${missing.length} missing or corrupt segment(s) ${offsets}.`;
}
