import { invariant } from '@milena/model';
import {
  listObjects,
  objectKey,
  parseMarkerKey,
  parseObjectKey,
  partitionPrefix,
  readLinkedSegments,
  readPage,
  referencedKeys,
  type Listing,
  type Manifest,
  type ParsedKey,
  type RemoteAccess,
  type RemoteResult,
} from '@milena/remote-log';
import { classifyObject, isRedundant, type HeldRecords, type SweepBasis } from './classify-object';

/** A segment that no manifest refers to, and that may have the only copy of records. */
export interface UnexplainedSegment {
  readonly name: string;
  /** Its objects and markers. */
  readonly keys: readonly string[];
  readonly sizeBytes: number;
  readonly isMarked: boolean;
  /** When its retention began under this owner, in milliseconds since 1970; undefined if it has not begun. */
  readonly sinceMs: number | undefined;
}

/** What a listing of a partition's objects found. */
export interface Sweep {
  /** The objects that are proved not to hold the only copy of a record. */
  readonly garbage: readonly string[];
  /** The other unreferenced objects of other owners. They have no records, but may describe the unexplained segments. */
  readonly ofOtherOwners: readonly string[];
  readonly unexplained: readonly UnexplainedSegment[];
  /** See `HeldRecords.isComplete`. */
  readonly isComplete: boolean;
  /** Whether the leader has written objects that only its next commit can turn into garbage. */
  readonly hasUndecided: boolean;
  /** Whether the manifest was not listed, because it is lost or a later commit has replaced it. */
  readonly lacksManifest: boolean;
  /** The objects of committed segments that were not listed, likewise. */
  readonly missingKeys: readonly string[];
}

/** A committed remote log, as the leader of its partition sees it. */
export interface CommittedLog extends SweepBasis {
  /** Undefined if the remote log is empty. */
  readonly manifest: Manifest | undefined;
  /** The leader's wall clock, in milliseconds since 1970. */
  readonly nowMs: number;
  /** The objects whose deletion has already been decided. */
  readonly queuedKeys: ReadonlySet<string>;
  /** The names of this leader's own failed uploads, which it has read from its log. */
  readonly failedNames: ReadonlySet<string>;
  /** Returns what the leader's log has now. Its `isComplete` need not consider the objects. */
  readonly held: () => HeldRecords;
}

/**
 * Lists the objects of a partition, and sorts out those that the manifest does not refer to. Later commits do not
 * invalidate the result. Keys that Milena does not write are ignored.
 */
export async function findGarbage(access: RemoteAccess, log: CommittedLog): Promise<RemoteResult<Sweep>> {
  const { manifest } = log;
  const referenced = manifest && (await referencedKeys(manifest, (page) => readPage(access, page)));
  if (referenced?.ok === false) return referenced;
  const live = new Set(referenced?.value);
  const listed = await listObjects(access, partitionPrefix(access.partition));
  if (!listed.ok) return listed;
  const listing = listed.value;
  const unreferenced = [...listing.keys()].filter((key) => !live.has(key) && !log.queuedKeys.has(key));
  const objects = unreferenced.flatMap((key) => parseObjectKey(key) ?? []);
  const ofKind = (kind: ReturnType<typeof classifyObject>): ParsedKey[] =>
    objects.filter((object) => classifyObject(object, log) === kind);
  const abandoned = ofKind('abandoned');
  const foreign = ofKind('other-owner');
  const indexed = abandoned.filter(
    ({ kind, name }) => kind === 'log' && listing.has(objectKey(access.partition, name, 'index')),
  );
  const segments = await readLinkedSegments(
    access,
    listing,
    indexed.map(({ name }) => name),
  );
  if (!segments.ok) return segments;
  const held = log.held();
  const missing = [...live].filter((key) => !listing.has(key));
  const isComplete = held.isComplete && missing.length === 0;
  const isProved = (object: ParsedKey): boolean => {
    // No commit precedes the index, so this is an interrupted upload, whose records are still in the log.
    if (!listing.has(objectKey(object, object.name, 'index')) || log.failedNames.has(object.name)) return isComplete;
    const segment = segments.value.get(object.name);
    return segment !== undefined && isRedundant(segment, { ...held, isComplete });
  };
  const markers = markersByName(unreferenced);
  // A marked segment stays unexplained: a log that has grown since may have other records at its offsets.
  const unexplained = [
    ...foreign.filter(({ kind }) => kind === 'log'),
    ...abandoned.filter((object) => object.kind === 'log' && (markers.has(object.name) || !isProved(object))),
  ].map((object) => describe(object, { ...log, listing }, markers.get(object.name) ?? []));
  const retained = new Set(unexplained.flatMap(({ keys }) => keys));
  const isListing = ({ kind }: ParsedKey): boolean => kind === 'manifest' || kind === 'page';
  const keysOf = (some: readonly ParsedKey[]): string[] =>
    some.map((object) => objectKey(object, object.name, object.kind)).filter((key) => !retained.has(key));
  const garbage = [
    ...keysOf(abandoned.filter((object) => isComplete || !isListing(object))),
    ...[...markers.values()].flat().filter((key) => !retained.has(key)),
  ];
  invariant(
    garbage.every((key) => !live.has(key)),
    'a committed object is never garbage',
    access.partition,
  );
  const lacksManifest = manifest !== undefined && !listing.has(objectKey(manifest, manifest.name, 'manifest'));
  const missingKeys = missing.filter((key) => !key.endsWith('.manifest'));
  const hasUndecided = ofKind('undecided').length > 0;
  return {
    ok: true,
    value: {
      garbage,
      ofOtherOwners: keysOf(foreign),
      unexplained,
      isComplete,
      hasUndecided,
      lacksManifest,
      missingKeys,
    },
  };
}

function markersByName(keys: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const markers = new Map<string, readonly string[]>();
  for (const key of keys) {
    const name = parseMarkerKey(key)?.name;
    if (name !== undefined) markers.set(name, [...(markers.get(name) ?? []), key]);
  }
  return markers;
}

function describe(
  segment: ParsedKey,
  { listing, ownerTag, nowMs }: Pick<CommittedLog, 'ownerTag' | 'nowMs'> & { readonly listing: Listing },
  markers: readonly string[],
): UnexplainedSegment {
  const { name } = segment;
  const objects = [objectKey(segment, name, 'log'), objectKey(segment, name, 'index')];
  // A marker from the future was written with a wrong clock, and would retain the segment for arbitrarily long.
  const times = markers
    .flatMap((key) => parseMarkerKey(key) ?? [])
    .filter((marker) => marker.ownerTag === ownerTag && marker.sinceMs > 0 && marker.sinceMs <= nowMs)
    .map(({ sinceMs }) => sinceMs);
  return {
    name,
    keys: [...objects, ...markers],
    sizeBytes: objects.reduce((sum, key) => sum + (listing.get(key) ?? 0), 0),
    isMarked: markers.length > 0,
    sinceMs: times.length === 0 ? undefined : Math.max(...times),
  };
}
