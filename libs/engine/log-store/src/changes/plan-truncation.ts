import { MalformedInput } from '@milena/bytes';
import { maxOffset, minOffset, type Offset } from '@milena/model';
import { ProducerState } from '@milena/replication';
import type { PlannedChange } from './prepared-change';
import type { LogState } from '../state/log-state';
import { replayProducers } from '../producers/rebuild-producers';
import type { ReplayedProducers } from '../producers/replace-producers';
import { scanHeaders, type ScannedBatch } from '../segments/batch-scan';
import type { LogSegment, SegmentCut } from '../segments/log-segment';
import type { ReadSteps } from '../base/read-steps';

/** What a truncation will do. Applying it needs no read. */
export type TruncationPlan =
  /** The log ends at or below `to`. */
  | { readonly kind: 'nothing'; readonly to: Offset }
  /** `to` is below the first segment. */
  | { readonly kind: 'everything'; readonly to: Offset }
  | {
      readonly kind: 'end';
      readonly to: Offset;
      /** The new log end offset. */
      readonly end: Offset;
      readonly writtenEndOffset: Offset;
      /** The segment that becomes the active one. */
      readonly segment: LogSegment;
      /** Undefined if `segment` retains all its batches. */
      readonly cut: SegmentCut | undefined;
      /** The producer state at `end`; undefined if the log has never had any. */
      readonly producers: ReplayedProducers | undefined;
    };

/** The plan for `PartitionLog.truncateTo`. Its steps throw DiskError or MalformedInput. */
export const TRUNCATION: PlannedChange<Offset, TruncationPlan> = {
  plan: planTruncation,
  isCurrent: (plan) => plan.kind !== 'end' || plan.cut === undefined || plan.segment.fits(plan.cut),
};

function* planTruncation(log: LogState, wanted: Offset): ReadSteps<TruncationPlan> {
  if (wanted >= log.logEndOffset) return { kind: 'nothing', to: wanted };
  const below = log.mirrorMarker.firstLocalEpoch === undefined ? wanted : yield* endOfBatchesBelow(log, wanted);
  // A placeholder has no batch at which it could be cut, so all of it goes.
  const [containing] = log.segments.from(below);
  const to = containing?.isPlaceholder === true ? minOffset(below, containing.baseOffset) : below;
  const [segment, next] = log.segments.from(to);
  if (segment === undefined || to < segment.baseOffset) return { kind: 'everything', to };
  const first = segment.isPlaceholder
    ? { position: 0, header: { baseOffset: to } }
    : yield* firstBatchToTruncate(segment, to, next?.baseOffset ?? log.logEndOffset);
  // Batches cannot be split, so truncating inside a batch removes all of it.
  const end = first === undefined ? to : minOffset(to, first.header.baseOffset);
  const position = first?.position ?? segment.size;
  const writtenEndOffset = (yield* endOfBatchAt(segment, position)) ?? segment.baseOffset;
  const producers = yield* producersBefore(log, { segment, position, offset: end });
  const cut = first === undefined ? undefined : yield* segment.planCut(position, end);
  return { kind: 'end', to, end, writtenEndOffset, segment, cut, producers };
}

function* producersBefore(
  log: LogState,
  upTo: { readonly segment: LogSegment; readonly position: number; readonly offset: Offset },
): ReadSteps<ReplayedProducers | undefined> {
  const { snapshots, segments, mirrorMarker } = log;
  // A marker that is mirrored, or whose producer has expired, leaves no producer state. Without it, its transaction is open again.
  const { size, mayHaveDropped } = log.producers;
  if (size === 0 && !mayHaveDropped && mirrorMarker.firstLocalEpoch === undefined) return undefined;
  const producers = new ProducerState(mirrorMarker);
  const localStart = maxOffset(minOffset(log.logStartOffset, upTo.offset), segments.first.baseOffset);
  return { producers, skipped: yield* replayProducers({ producers, snapshots, segments, localStart, log, upTo }) };
}

/**
 * Returns the end of the last batch below `to`, or the log start offset if that is between them. The log of a mirror must
 * not end inside an offset gap: no batch would take its followers there, and its last epoch may end earlier at the source.
 */
function* endOfBatchesBelow({ segments, logStartOffset }: LogState, to: Offset): ReadSteps<Offset> {
  const start = minOffset(logStartOffset, to);
  for (const segment of segments.all
    .filter(({ baseOffset, isPlaceholder }) => baseOffset < to && !isPlaceholder)
    .reverse()) {
    const end = yield* endOfBatchAt(segment, (yield* segment.find(to))?.position ?? segment.size);
    if (end !== undefined) return maxOffset(start, end);
  }
  return start;
}

/** Returns the offset after the batch that ends at the file position `position`, or undefined for position 0. */
function* endOfBatchAt(segment: LogSegment, position: number): ReadSteps<Offset | undefined> {
  if (position === 0) return undefined;
  const start = yield* segment.batchStartBefore(position - 1);
  const isLast = (batch: ScannedBatch): boolean => batch.position + batch.header.sizeInBytes === position;
  return (yield* scanHeaders(segment.file, start, position, isLast))?.header.nextOffset;
}

/**
 * Finds the first batch to truncate, or undefined if there is none. Throws MalformedInput if offsets do not increase:
 * the CRC does not cover them, and a corrupt one could cause batches below `to` to be truncated too. Compaction leaves
 * offset gaps between batches, so the batch after the truncation point is checked as well.
 */
function* firstBatchToTruncate(segment: LogSegment, to: Offset, end: Offset): ReadSteps<ScannedBatch | undefined> {
  let found: ScannedBatch | undefined;
  let next = -Infinity;
  const following = yield* segment.scanFrom(to, (batch) => {
    const { baseOffset, lastOffset, nextOffset } = batch.header;
    if (baseOffset < next) throw new MalformedInput(`batch starts at offset ${baseOffset}, expected ${next} or higher`);
    if (found !== undefined) return true;
    if (lastOffset >= to) found = batch;
    next = nextOffset;
    return false;
  });
  if (following === undefined && next > end)
    throw new MalformedInput(`last batch ends at offset ${next}, beyond the segment end offset ${end}`);
  return found;
}
