import type { LogConfig } from '../base/log-config';
import { INT32_MAX, type LogSegment } from '../segments/log-segment';

/** The segment properties that determine which segments compaction merges. */
export type GroupedSegment = Pick<LogSegment, 'size' | 'baseOffset' | 'indexBytes'>;

/**
 * Groups adjacent segments so that each group, once compacted, is certain to fit into one segment: by size, index size
 * and offset range. `end` is the end offset of the last segment.
 */
export function groupSegments<Segment extends GroupedSegment>(
  segments: readonly Segment[],
  end: number,
  { segmentBytes, segmentIndexBytes }: Pick<LogConfig, 'segmentBytes' | 'segmentIndexBytes'>,
): readonly (readonly Segment[])[] {
  const groups: Segment[][] = [];
  let bytes = 0;
  let indexBytes = 0;
  for (const [index, segment] of segments.entries()) {
    const group = groups.at(-1);
    const segmentEnd = segments[index + 1]?.baseOffset ?? end;
    bytes += segment.size;
    indexBytes += segment.indexBytes;
    const fits =
      bytes <= Math.min(segmentBytes, INT32_MAX) &&
      indexBytes <= segmentIndexBytes &&
      segmentEnd - 1 - (group?.[0]?.baseOffset ?? 0) <= INT32_MAX;
    if (group !== undefined && fits) group.push(segment);
    else {
      groups.push([segment]);
      ({ size: bytes, indexBytes } = segment);
    }
  }
  return groups;
}
