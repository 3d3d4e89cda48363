import { invariant, type Offset, type RemoteLogState } from '@milena/model';
import { parseObjectName, type RemotePartition } from './object-keys';

/** What a manifest records about a segment or about a page of segments. Timestamps are milliseconds since 1970. */
export interface RemoteRange {
  /** The name of the objects, without prefix and kind. */
  readonly name: string;
  /** The range holds every batch of the offsets [baseOffset, endOffset). */
  readonly baseOffset: Offset;
  readonly endOffset: Offset;
  /** The size of the batches. */
  readonly sizeBytes: number;
  /** The smallest and the largest max timestamp of a batch; -1 for batches without timestamps. */
  readonly minTimestamp: number;
  readonly maxTimestamp: number;
  /** What `retention.ms` is compared with: `maxTimestamp` or, without one, the modification time of the local segment. */
  readonly retentionTimestamp: number;
}

/** One segment of a remote log: the objects `NAME.log` and `NAME.index`. */
export interface RemoteSegment extends RemoteRange {
  /** The leader epoch of the last batch. */
  readonly lastEpoch: number;
  /** The size and the checksum of the index object. */
  readonly indexBytes: number;
  readonly indexCrc: number;
}

/**
 * Refers to the object `NAME.page`, which lists segments. The range and the count cover only the segments that the
 * manifest still has: retention removes segments from the oldest page without rewriting it.
 */
export interface ManifestPage extends RemoteRange {
  readonly segmentCount: number;
}

/**
 * The segments of a remote log that is not empty, as of one commit: those of `pages`, followed by `segments`, without
 * gap or overlap. All objects that a committed manifest refers to exist until a later commit has replaced it.
 */
export interface Manifest extends RemotePartition {
  readonly name: string;
  readonly topicName: string;
  /**
   * The log start offset, which lies in the first segment. The `RemoteLogState` that names this manifest may have a
   * higher one, because a leader that cannot reach the store commits a new start without a new manifest.
   */
  readonly startOffset: Offset;
  readonly pages: readonly ManifestPage[];
  /** The newest segments; at least one. */
  readonly segments: readonly RemoteSegment[];
}

/** Combines adjacent ranges, of which there must be at least one, into a range with the given name. */
export function combineRanges(name: string, ranges: readonly RemoteRange[]): RemoteRange {
  invariant(ranges.length > 0, 'there is no range to combine', { name });
  return ranges.reduce(
    (sum, range) => ({
      name,
      baseOffset: Math.min(sum.baseOffset, range.baseOffset) as Offset,
      endOffset: range.endOffset,
      sizeBytes: sum.sizeBytes + range.sizeBytes,
      minTimestamp: Math.min(sum.minTimestamp, range.minTimestamp),
      maxTimestamp: Math.max(sum.maxTimestamp, range.maxTimestamp),
      retentionTimestamp: Math.max(sum.retentionTimestamp, range.retentionTimestamp),
    }),
    {
      name,
      baseOffset: Infinity as Offset,
      endOffset: 0 as Offset,
      sizeBytes: 0,
      minTimestamp: Infinity,
      maxTimestamp: -1,
      retentionTimestamp: -1,
    },
  );
}

/** Returns the state of the commit that a manifest was written for. It needs no page. */
export function stateOfManifest(manifest: Manifest): RemoteLogState {
  const { name, startOffset, pages, segments } = manifest;
  const origin = parseObjectName(name);
  const last = segments.at(-1);
  invariant(origin !== undefined && last !== undefined, 'not a valid manifest', { name });
  const { endOffset, sizeBytes, retentionTimestamp } = combineRanges(name, [...pages, ...segments]);
  return {
    version: origin.version,
    startOffset,
    endOffset,
    lastEpoch: last.lastEpoch,
    sizeBytes,
    segmentCount: pages.reduce((count, page) => count + page.segmentCount, segments.length),
    maxTimestamp: retentionTimestamp,
    manifest: name,
  };
}
