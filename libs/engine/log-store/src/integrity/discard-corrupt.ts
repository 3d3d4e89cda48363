import {
  addOffset,
  maxOffset,
  minOffset,
  NO_EPOCH,
  NO_PRODUCER_ID,
  NO_TIMESTAMP,
  type Offset,
  type ProducerId,
} from '@milena/model';
import {
  BATCH_HEADER_BYTES,
  emptyBatch,
  encodeBatch,
  encodeTransactionMarker,
  readBatchHeader,
  stampBatch,
  tryReadBatchHeader,
  type TransactionMarker,
} from '@milena/record-batch';
import { findAborted } from '../disk-reads/read-batches';
import type { LogState } from '../log-state';
import type { AbortedTransaction } from '../segments/transaction-index';
import type { CorruptRange } from './corrupt-range';
import { fetchCopy, ownCopy, type CopySource } from './fetch-copy';
import { rewriteSegment, type Replacement } from './rewrite-segment';
import { ScanInterrupted, type Pause, type SegmentReader } from './segment-reader';
import { walkSegment } from './walk-segment';

/** Maximum number of ranges of a segment that one call handles. */
const RANGES_MAX = 1024;

/** The offsets [from, upTo). */
interface OffsetRange {
  readonly from: Offset;
  readonly upTo: Offset;
}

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
  for await (const range of walkSegment(reader)) {
    if ('header' in range) continue;
    const { position, bytes, from, upTo, reason } = range;
    const lost = await lostOffsets(reader.log, range, copySources);
    for (const each of lost)
      standIns.set(each.from, { records: await standInFor(reader, range, each), nextOffset: each.upTo });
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
  if (!request.validateOnly && replacements.length > 0) await rewriteSegment(reader, replacements, sources);
  return discarded;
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

/**
 * Encodes what takes the place of lost offsets: the transaction markers that are known to be among them, and an empty
 * batch at the last offset, so that readers and followers get past the gap even at the end of the log.
 */
async function standInFor(reader: SegmentReader, range: CorruptRange, lost: OffsetRange): Promise<Buffer> {
  const { log } = reader;
  const aborted = await findAborted(log, lost.from, lost.upTo);
  const batches = new Map<Offset, Buffer>();
  const committer = lost.from === range.from ? await lostCommitOf(reader, range, aborted) : undefined;
  if (committer !== undefined) batches.set(lost.from, marker(log, committer, 'commit'));
  // Without its abort marker, a consumer would skip the later, committed records of the producer too.
  for (const { producerId, lastOffset } of aborted) {
    if (lastOffset < lost.upTo) batches.set(lastOffset, marker(log, producerId, 'abort'));
  }
  const last = addOffset(lost.upTo, -1);
  const placed = [...batches].sort(([left], [right]) => left - right);
  if (!batches.has(last)) placed.push([last, placeholder(last)]);
  for (const [at, batch] of placed) stampBatch(batch, { baseOffset: at, partitionLeaderEpoch: log.epochs.epochAt(at) });
  return Buffer.concat(placed.map(([, batch]) => batch));
}

/**
 * Returns the producer whose commit marker the corrupt range seems to begin with. The corrupt header is only a hint: the
 * producer must have neither an aborted nor an open transaction there, so that a commit marker changes no outcome.
 */
async function lostCommitOf(
  reader: SegmentReader,
  { position, bytes, upTo }: CorruptRange,
  aborted: readonly AbortedTransaction[],
): Promise<number | undefined> {
  const start = bytes < BATCH_HEADER_BYTES ? undefined : await reader.bytes(position, BATCH_HEADER_BYTES);
  const header = start && tryReadBatchHeader(start);
  if (header?.isControl !== true || header.producerId === NO_PRODUCER_ID) return undefined;
  const openSince = reader.log.producers.entry(header.producerId)?.currentTxnFirstOffset ?? -1;
  const isOpen = openSince >= 0 && openSince < upTo;
  return isOpen || aborted.some(({ producerId }) => producerId === header.producerId) ? undefined : header.producerId;
}

function marker({ producers }: LogState, id: number, outcome: TransactionMarker['outcome']): Buffer {
  const producer = producers.entry(id as ProducerId);
  return encodeTransactionMarker({
    outcome,
    producerId: id as ProducerId,
    producerEpoch: producer?.epoch ?? 0,
    coordinatorEpoch: producer?.coordinatorEpoch ?? 0,
    timestamp: NO_TIMESTAMP,
  });
}

function placeholder(baseOffset: Offset): Buffer {
  const records = [{ value: null }];
  const batch = encodeBatch({ baseOffset, partitionLeaderEpoch: NO_EPOCH, timestamp: NO_TIMESTAMP, records });
  return emptyBatch(batch, readBatchHeader(batch));
}
