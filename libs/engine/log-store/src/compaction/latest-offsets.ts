import { addOffset, minOffset, type Offset } from '@milena/model';
import { walkRecords, type BatchHeader } from '@milena/record-batch';
import type { AbortedRecords } from './aborted-records';
import type { CompactionRun, StoredBatch } from './compaction-run';
import { OFFSET_MAP_ENTRY_BYTES, OffsetMap } from './offset-map';

/** Kafka's limit for one cleaner thread, whatever `log.cleaner.dedupe.buffer.size` allows. */
const OFFSET_MAP_BYTES_MAX = 2 ** 31 - 1;

/** The latest offset of each key among the dirty records below `end`. */
export interface LatestOffsets {
  readonly map: OffsetMap;
  /** The first offset that the map does not cover. */
  readonly end: Offset;
}

/** Builds the offset map from the records between `from` and `upTo`. Stops early if the map is full. */
export async function findLatestOffsets(
  run: CompactionRun,
  aborted: AbortedRecords,
  { from, upTo }: { readonly from: Offset; readonly upTo: Offset },
): Promise<LatestOffsets> {
  const { offsetMapBytesMax, offsetMapLoadFactor, hashSeed } = run.request;
  // There cannot be more keys than offsets, so a small log does not need a map of the maximum size.
  const needed = Math.ceil((upTo - from + 1) / offsetMapLoadFactor + 1) * OFFSET_MAP_ENTRY_BYTES;
  const bytesMax = Math.min(offsetMapBytesMax, needed, OFFSET_MAP_BYTES_MAX);
  const map = new OffsetMap({ bytesMax, loadFactor: offsetMapLoadFactor, seed: hashSeed });
  let end = from;
  let isFull = false;
  const note = ({ header, records }: StoredBatch): boolean => {
    if (header.baseOffset >= upTo) return false;
    const isData = !header.isControl && !aborted.has(header);
    const left = isData ? putKeys(map, header, records, from) : undefined;
    isFull = left !== undefined;
    end = left ?? minOffset(header.nextOffset, upTo);
    return !isFull;
  };
  for (const segment of run.log.segments.from(from)) {
    if (segment.baseOffset >= upTo || isFull) break;
    await run.visitBatches(segment, from, note);
  }
  return { map, end };
}

/**
 * Adds the keys of a batch from offset `from` on to the map. If the map fills up, returns the first offset that was not
 * added.
 */
function putKeys(map: OffsetMap, header: BatchHeader, records: Buffer, from: Offset): Offset | undefined {
  let left: Offset | undefined;
  walkRecords(records, header, ({ offsetDelta, hasKey, keyStart, keyEnd }) => {
    const at = addOffset(header.baseOffset, offsetDelta);
    if (!hasKey || at < from || map.put(records, keyStart, keyEnd, at)) return false;
    left = at;
    return true;
  });
  return left;
}
