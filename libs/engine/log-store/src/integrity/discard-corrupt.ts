import { MalformedInput } from '@milena/bytes';
import { maxOffset, minOffset, type Offset } from '@milena/model';
import { findAborted } from '../reads/query-log';
import { awaitSteps } from '../base/read-steps';
import type { LogState } from '../state/log-state';
import { segmentFileName } from '../base/segment-files';
import { CorruptTransactionIndex } from '../segments/transaction-index';
import { fetchCopy, ownCopy, type CopySource } from './fetch-copy';
import { findLostCommits, hasOpenTransaction, type LostCommits } from './lost-commits';
import { replaceBatches, type Replacement } from './rewrite-segment';
import { ScanInterrupted, type Pause, type SegmentReader } from './segment-reader';
import { standInFor, type OffsetRange, type Outcomes } from './stand-in';
import { walkSegment } from './walk-segment';

/** Maximum number of ranges of a segment that one call handles. */
const RANGES_MAX = 1024;

/** An operator's request to give up the corrupt records that no replica has. */
export interface DiscardRequest {
  /** All other replicas. Each must respond, because any of them could have the last copy. */
  readonly sources: readonly CopySource[];
  /** If true, the log is not changed. */
  readonly validateOnly: boolean;
  readonly pause: Pause;
}

/** A corrupt range that was replaced, and those of its offsets of which no replica had a copy. */
export interface DiscardedRange extends OffsetRange {
  readonly bytes: number;
  readonly reason: string;
  readonly lost: readonly OffsetRange[];
}

/**
 * Replaces the corrupt ranges of a segment with the batches that other replicas have, and with an offset gap where they
 * have none (decision 73). Unless it only validates, the segment must be closed. Rejects with ScanInterrupted or DiskError.
 */
export async function discardCorrupt(
  reader: SegmentReader,
  request: DiscardRequest,
): Promise<readonly DiscardedRange[]> {
  const discarded: DiscardedRange[] = [];
  const replacements: Replacement[] = [];
  /** The batches that stand in for lost offsets, by the first of those offsets. */
  const standIns = new Map<Offset, { readonly records: Buffer; readonly nextOffset: Offset }>();
  const standInSource: CopySource = (from) => {
    const standIn = standIns.get(from);
    return Promise.resolve(standIn && { ...standIn, firstDirtyOffset: from, corruptUpTo: undefined });
  };
  const copySources = [...request.sources, ownCopy(reader)];
  let lostCommits: LostCommits | undefined;
  const findOutcomes = async ({ from }: OffsetRange, lost: OffsetRange): Promise<Outcomes> => {
    try {
      const aborted = await awaitSteps(findAborted(reader.log, lost.from, lost.upTo));
      if (!request.validateOnly) lostCommits ??= await findLostCommits(reader, request.pause);
      return { aborted, mayHaveCommitted: lostCommits?.get(from) ?? [] };
    } catch (error) {
      if (!(error instanceof CorruptTransactionIndex)) throw error;
      // A transaction may begin in the copy that comes before the lost offsets.
      const followsCopy = lost.from > maxOffset(from, reader.log.logStartOffset);
      if (followsCopy || (await hasOpenTransaction(reader, from, request.pause)))
        throw unknownOutcome(reader.log, error);
      return { aborted: [], mayHaveCommitted: [] };
    }
  };
  for await (const range of walkSegment(reader)) {
    if ('header' in range) continue;
    const { position, bytes, from, upTo, reason } = range;
    const lost = await lostOffsets(reader.log, range, copySources);
    for (const each of lost) {
      const records = await standInFor(reader, { range, lost: each }, () => findOutcomes(range, each));
      standIns.set(each.from, { records, nextOffset: each.upTo });
    }
    replacements.push({ position, bytes, wanted: { from, upTo, accepts: () => true } });
    discarded.push({ from, upTo, bytes, reason, lost });
    if (discarded.length === RANGES_MAX) break;
  }
  const sources = [standInSource, ...copySources];
  for (const { wanted } of replacements) {
    if ((await fetchCopy(reader.log, sources, wanted)) !== undefined) continue;
    throw new ScanInterrupted(
      `another replica has records between offsets ${wanted.from} and ${wanted.upTo} that do not fit this replica's leader epochs or batches`,
    );
  }
  if (!request.validateOnly && replacements.length > 0) await replaceBatches(reader, replacements, sources);
  return discarded;
}

function unknownOutcome({ options }: LogState, { baseOffset }: CorruptTransactionIndex): MalformedInput {
  return new MalformedInput(
    `the transaction index of segment ${baseOffset} is corrupt or lost, so the outcome of a transaction is unknown; ` +
      'to continue although aborted records may then count as committed, stop the broker, ' +
      `delete ${options.dir}/${segmentFileName(baseOffset, 'txncrc')}, and start the broker`,
  );
}

/** Returns the parts of a corrupt range that no source has. */
async function lostOffsets(log: LogState, range: OffsetRange, sources: readonly CopySource[]): Promise<OffsetRange[]> {
  const lost: OffsetRange[] = [];
  for (let from = maxOffset(range.from, log.logStartOffset); from < range.upTo;) {
    let copiedUpTo = from;
    let lostUpTo = range.upTo;
    for (const source of sources) {
      const copy = await source(from, range.upTo);
      if (copy === undefined) throw new ScanInterrupted('another replica did not respond, and may have an intact copy');
      copiedUpTo = maxOffset(copiedUpTo, copy.nextOffset);
      if (copy.corruptUpTo !== undefined && copy.corruptUpTo > from) lostUpTo = minOffset(lostUpTo, copy.corruptUpTo);
    }
    if (copiedUpTo === from) lost.push({ from, upTo: lostUpTo });
    from = copiedUpTo === from ? lostUpTo : copiedUpTo;
  }
  return lost;
}
