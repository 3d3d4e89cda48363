import { addOffset, minOffset, type Offset } from '@milena/model';
import { walkRecords, type BatchHeader } from '@milena/record-batch';
import type { AbortedRecords } from './aborted-records';
import type { CompactionRun, StoredBatch } from './compaction-run';
import { OFFSET_MAP_ENTRY_BYTES, OffsetMap } from './offset-map';

/** Kafka's limit for one cleaner thread, whatever `log.cleaner.dedupe.buffer.size` allows. */
const OFFSET_MAP_BYTES_MAX = 2 ** 31 - 1;

/** Where each key stands last among the records up to `end`. */
export interface LatestOffsets {
  readonly map: OffsetMap;
  /** Exclusive. */
  readonly end: Offset;
}

/** Reads the keys of the records from `from` on, up to `upTo` or as many as the map can hold. */
export async function findLatestOffsets(
  run: CompactionRun,
  aborted: AbortedRecords,
  { from, upTo }: { readonly from: Offset; readonly upTo: Offset },
): Promise<LatestOffsets> {
  const { offsetMapBytesMax, offsetMapLoadFactor, hashSeed } = run.request;
  // There are no more keys than offsets; a map for all of them would be a waste for small logs.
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

/** Puts in the keys of a batch from `from` on; the offset of the first for which there was no room. */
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
