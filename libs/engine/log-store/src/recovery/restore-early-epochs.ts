import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { LeaderEpochCache, type EpochEntry } from '@milena/replication';
import { EpochRebuilder } from './epoch-rebuilder';
import type { ScannedBatch } from '../segments/batch-scan';
import type { LogSegment } from '../segments/log-segment';
import { readAtStartup } from '../base/read-steps';
import type { SegmentList } from '../segments/segment-list';

/** The parts of a log that is being loaded. */
interface LoadingLog {
  readonly segments: SegmentList;
  readonly epochs: LeaderEpochCache;
  readonly localStart: Offset;
  readonly end: Offset;
}

/**
 * Adds the leader epochs of the local records that precede the first entry of the cache, and returns whether there were
 * any. A deletion trims the cache at once, but the log start offset is checkpointed later, so a crash can bring records
 * back. Without their epochs, the log would confirm any older epoch for them, and hide a divergence from its readers.
 *
 * The log start offset must not be raised instead: the cache has no checksum, and in Kafka it begins with the next epoch
 * after an operator has deleted its file.
 */
export function restoreEarlyEpochs({ segments, epochs, localStart, end }: LoadingLog): boolean {
  const known = epochs.entries;
  const { epoch: firstEpoch = Infinity, startOffset: upTo = end } = known[0] ?? {};
  if (upTo <= localStart) return false;
  const early = readEpochs(segments.from(localStart), upTo).filter(
    ({ epoch, startOffset }) => epoch <= firstEpoch && startOffset < upTo,
  );
  if (early.length === 0) return false;
  epochs.clear();
  for (const { epoch, startOffset } of [...early, ...known]) epochs.assign(epoch, startOffset);
  epochs.truncateFromStart(localStart);
  return true;
}

/** Returns the epochs of the batches below `upTo` that follow the last unreadable segment, in which any epoch may begin. */
function readEpochs(segments: readonly LogSegment[], upTo: Offset): readonly EpochEntry[] {
  const found = new LeaderEpochCache();
  const createRebuilder = (): EpochRebuilder => new EpochRebuilder(found, new LeaderEpochCache());
  let rebuilder = createRebuilder();
  for (const segment of segments.filter(({ baseOffset }) => baseOffset < upTo)) {
    if (addBatches(rebuilder, segment, upTo)) continue;
    found.clear();
    rebuilder = createRebuilder();
  }
  rebuilder.finish();
  return found.entries;
}

/** Adds the batches up to the first one from `upTo` on, which confirms the one before it. False if they are unreadable. */
function addBatches(rebuilder: EpochRebuilder, segment: LogSegment, upTo: Offset): boolean {
  const add = ({ header }: ScannedBatch): boolean => {
    rebuilder.add(header);
    return header.baseOffset >= upTo;
  };
  try {
    readAtStartup(segment.scanFrom(segment.baseOffset, add));
    return true;
  } catch (error) {
    if (error instanceof MalformedInput) return false;
    throw error;
  }
}
