import { maxOffset, minOffset, type Offset } from '@milena/model';
import type { BatchView } from '@milena/record-batch';
import { WRONG_EPOCH } from '../reads/read-verified';
import { localLogStartOffset } from '../state/log-start';
import type { LogState } from '../state/log-state';
import type { LogSegment } from '../segments/log-segment';
import { awaitSteps } from '../base/read-steps';
import { CorruptTransactionIndex } from '../segments/transaction-index';
import type { CorruptRange } from '../segments/corrupt-range';
import { fetchCopy, hasAllRecords, ownCopy, type CopySource, type WantedCopy } from './fetch-copy';
import { replaceBatches, type Replacement } from './rewrite-segment';
import { SegmentReader, type Pause } from './segment-reader';
import { walkSegment } from './walk-segment';

const CRC_AT = 17;
/** The CRC of a batch covers its bytes from this position on. */
const CHECKED_FROM = 21;

/** What a repair needs to know beyond the log. */
export interface RepairRequest {
  /** The other replicas, in the order in which to try them. */
  readonly sources: readonly CopySource[];
  /** Whether the topic is compacted, so that replicas may differ in which records they still have. */
  readonly isCompacted: boolean;
  readonly highWatermark: Offset;
  readonly pause: Pause;
}

/**
 * Repairs those corrupt ranges of a closed segment of which other replicas have a usable copy. Every copy is fetched
 * once on trial, so that a range without one costs no rewrite. Rejects with ScanInterrupted or DiskError.
 */
export async function repairSegment(log: LogState, segment: LogSegment, request: RepairRequest): Promise<void> {
  const reader = new SegmentReader(log, segment, request.pause);
  const replacements: Replacement[] = [];
  const ranges = segment.corruptRanges;
  // A placeholder has no size to compare a copy with. It needs none if compaction has removed nothing from its segment on.
  const isDirtyPlaceholder = segment.isPlaceholder && segment.baseOffset >= log.purgeMarker.offset;
  const mayDiffer = (request.isCompacted && !isDirtyPlaceholder) || segment.baseOffset < log.firstDirtyOffset;
  const repairsItself = request.sources.length === 0 && ranges.some(({ reason }) => reason === WRONG_EPOCH);
  const sources = repairsItself ? [ownCopy(reader)] : request.sources;
  for (const range of ranges) {
    const { position, bytes } = range;
    const wanted = completeCopy(range);
    // With the size of the corrupt bytes, a complete copy cannot bring back records that compaction removed here.
    const complete = {
      position,
      bytes,
      wanted,
      copyBytes: mayDiffer && range.upTo > log.logStartOffset ? bytes : undefined,
    };
    const copyBytes = await availableBytes(log, complete, sources);
    if (copyBytes !== undefined)
      replacements.push({ ...complete, copyBytes: segment.isPlaceholder ? copyBytes : complete.copyBytes });
    else replacements.push(...(await identicalPart(reader, range, sources)));
  }
  if (replacements.length > 0) return replaceBatches(reader, replacements, sources);
  for (const range of ranges.toReversed()) if (await adoptCompactedPrefix(reader, range, request)) return;
}

/** Returns the size of the copy for a replacement, or undefined if the sources have no usable one. */
async function availableBytes(
  log: LogState,
  { wanted, copyBytes }: Replacement,
  sources: readonly CopySource[],
): Promise<number | undefined> {
  const bytes = await fetchCopy(log, sources, wanted);
  return bytes === (copyBytes ?? bytes) ? bytes : undefined;
}

/**
 * Returns the replacement of as many leading batches of a range as other replicas have an identical copy of, if any.
 * A range can include an intact batch whose offset its corrupt neighbours cannot confirm. If that batch is the last
 * copy, it becomes available to the other replicas only after the batches before it are repaired.
 */
async function identicalPart(
  reader: SegmentReader,
  range: CorruptRange,
  sources: readonly CopySource[],
): Promise<readonly Replacement[]> {
  const wanted = identicalCopy(reader, range);
  const part = { upTo: range.from, bytes: 0 };
  await fetchCopy(reader.log, sources, wanted, (batches) => {
    part.upTo = batches.at(-1)?.header.nextOffset ?? part.upTo;
    part.bytes += batches.reduce((sum, { bytes }) => sum + bytes.length, 0);
  });
  const { bytes, upTo } = part;
  // The size proves that the copy is complete. A source cannot confirm an offset gap at the end of the range if its own
  // batch after the gap is corrupt, and it may need this replica to repair that batch.
  const isWhole = bytes === range.bytes;
  if (!isWhole && (bytes === 0 || upTo === range.upTo)) return [];
  return [{ position: range.position, bytes, wanted: { ...wanted, upTo }, copyBytes: bytes, isPartial: !isWhole }];
}

/** A copy with a record for every offset. */
function completeCopy({ from, upTo }: CorruptRange): WantedCopy {
  const accepts: WantedCopy['accepts'] = (batches, copy, done) => {
    let next = done.offset;
    for (const { header } of batches) {
      if (header.baseOffset > next || !hasAllRecords(header)) return false;
      next = header.nextOffset;
    }
    return next === copy.nextOffset;
  };
  return { from, upTo, accepts };
}

/** A copy of the very batches that the range held: each has the CRC, or the bytes under the CRC, that are still on disk. */
function identicalCopy(reader: SegmentReader, range: CorruptRange): WantedCopy {
  const isSame = async ({ bytes }: BatchView, at: number): Promise<boolean> => {
    const stored = at + bytes.length <= range.bytes ? await reader.bytes(range.position + at, bytes.length) : undefined;
    if (stored === undefined) return false;
    const hasSameCrc = stored.readUInt32BE(CRC_AT) === bytes.readUInt32BE(CRC_AT);
    return hasSameCrc || stored.subarray(CHECKED_FROM).equals(bytes.subarray(CHECKED_FROM));
  };
  const accepts: WantedCopy['accepts'] = async (batches, _copy, done) => {
    let at = done.bytes;
    for (const batch of batches) {
      if (!(await isSame(batch, at))) return false;
      at += batch.bytes.length;
    }
    return true;
  };
  return { from: range.from, upTo: range.upTo, accepts };
}

/**
 * Repairs a range that other replicas have compacted differently. Their copy of the range alone could lack a tombstone
 * for a record that this log still has before it. So the log is replaced from its start to the end of the range, oldest
 * segment first, as a compaction would. A source must have compacted all of that. This log must have committed the
 * offsets that the source compacted, and must have every record after them: only then does it have the successor of each
 * record that the copy lacks, and the tombstone of each deleted record that the copy still has.
 */
async function adoptCompactedPrefix(
  { log, segment: last }: SegmentReader,
  range: CorruptRange,
  request: RepairRequest,
): Promise<boolean> {
  const { sources, highWatermark, pause } = request;
  const verdicts = new Map<Offset, boolean>();
  const accepts: WantedCopy['accepts'] = async (batches, { firstDirtyOffset, nextOffset }, done) => {
    if (firstDirtyOffset < range.upTo || firstDirtyOffset > highWatermark) return false;
    if (!(await hasAbortMarkers(log, batches, { from: done.offset, upTo: nextOffset }))) return false;
    const verdict = verdicts.get(firstDirtyOffset) ?? (await hasAllRecordsFrom(log, firstDirtyOffset, pause));
    verdicts.set(firstDirtyOffset, verdict);
    return verdict;
  };
  if ((await fetchCopy(log, sources, { ...range, accepts })) === undefined) return false;
  const steps = log.segments.all
    .filter(({ baseOffset }) => baseOffset <= last.baseOffset)
    .map((segment) => {
      const reader = new SegmentReader(log, segment, pause);
      const wanted = { from: segment.baseOffset, upTo: minOffset(reader.end, range.upTo), accepts };
      const bytes = segment === last ? range.position + range.bytes : segment.size;
      return { reader, replacement: { position: 0, bytes, wanted } };
    });
  for (const { replacement } of steps)
    if ((await availableBytes(log, replacement, sources)) === undefined) return false;
  for (let step = steps.shift(); step !== undefined; step = steps.shift()) {
    await replaceBatches(step.reader, [step.replacement], sources);
  }
  return true;
}

/**
 * Whether a copy has every abort marker that its segment's transaction index lists. A consumer that learns of an aborted
 * transaction but never reads its marker would skip the committed records of that producer too.
 */
async function hasAbortMarkers(
  log: LogState,
  batches: readonly BatchView[],
  { from, upTo }: Pick<CorruptRange, 'from' | 'upTo'>,
): Promise<boolean> {
  const markers = new Set(batches.flatMap(({ header }) => (header.recordCount > 0 ? [header.baseOffset] : [])));
  const segment = log.segments.floor(from);
  try {
    const aborted = segment && (await awaitSteps(segment.transactionIndex.find(from, upTo)));
    return (aborted?.transactions ?? []).every(({ lastOffset }) => lastOffset >= upTo || markers.has(lastOffset));
  } catch (error) {
    // No consumer gets the entries of a corrupt index, and its rebuild waits for this repair.
    if (error instanceof CorruptTransactionIndex) return true;
    throw error;
  }
}

/** Whether the log has an intact record for every offset from `from` on. */
async function hasAllRecordsFrom(log: LogState, from: Offset, pause: Pause): Promise<boolean> {
  let next = maxOffset(from, localLogStartOffset(log));
  const end = log.logEndOffset;
  for (const segment of log.segments.from(next)) {
    if (!log.segments.all.includes(segment)) return false;
    for await (const part of walkSegment(new SegmentReader(log, segment, pause))) {
      if (!('header' in part) || part.header.nextOffset <= next) continue;
      if (part.header.baseOffset > next || !hasAllRecords(part.header)) return false;
      next = part.header.nextOffset;
    }
  }
  return next >= end;
}
