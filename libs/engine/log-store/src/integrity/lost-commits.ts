import { NO_PRODUCER_ID, type Offset, type ProducerId } from '@milena/model';
import { BATCH_HEADER_BYTES, readTransactionMarker, tryReadBatchHeader } from '@milena/record-batch';
import { findAborted } from '../reads/query-log';
import { awaitSteps } from '../base/read-steps';
import type { CorruptRange } from '../segments/corrupt-range';
import { SegmentReader, type Pause } from './segment-reader';
import { walkSegment } from './walk-segment';

/** The producers that may have a commit marker in a corrupt range, by the first offset of the range. */
export type LostCommits = ReadonlyMap<Offset, readonly ProducerId[]>;

/**
 * Finds the transactions that are open before a corrupt range of a segment, and that the log would not commit without a
 * marker in that range: the producer's next marker is an abort, or there is none. Reads on in later segments until that
 * is known. Rejects with ScanInterrupted or DiskError.
 */
export async function findLostCommits({ log, segment }: SegmentReader, pause: Pause): Promise<LostCommits> {
  const { from: start, open } = await openAtSnapshot({ log, segment });
  /** For each producer, the ranges that its open transaction spans. */
  const spanned = new Map<ProducerId, Offset[]>();
  const found = new Map<Offset, ProducerId[]>();
  const end = (producerId: ProducerId, { isCommitted }: { readonly isCommitted: boolean }): void => {
    const ranges = isCommitted ? [] : (spanned.get(producerId) ?? []);
    for (const from of ranges) found.set(from, [...(found.get(from) ?? []), producerId]);
    spanned.delete(producerId);
    open.delete(producerId);
  };
  for (const each of log.segments.from(start)) {
    if (each.baseOffset > segment.baseOffset && spanned.size === 0) break;
    const reader = new SegmentReader(log, each, pause);
    let mayBeSkipped = false;
    for await (const part of walkSegment(reader)) {
      if (!('header' in part)) {
        mayBeSkipped ||= !(await hasIntactLength(reader, part));
        for (const id of each === segment ? open : []) spanned.set(id, [...(spanned.get(id) ?? []), part.from]);
        for (const { producerId, lastOffset } of await awaitSteps(findAborted(log, part.from, part.upTo)))
          if (lastOffset < part.upTo) end(producerId as ProducerId, { isCommitted: false });
        continue;
      }
      const { producerId, isControl, isTransactional } = part.header;
      if (producerId === NO_PRODUCER_ID) continue;
      if (isControl) end(producerId, { isCommitted: readTransactionMarker(part.bytes)?.outcome === 'commit' });
      // The producer state says nothing about a transaction that a start may have skipped.
      else if (isTransactional && !mayBeSkipped) open.add(producerId);
    }
  }
  for (const producerId of [...spanned.keys()]) end(producerId, { isCommitted: false });
  return found;
}

/** Whether a transaction with intact records may be open at offset `at` of a segment. Reads no transaction index. */
export async function hasOpenTransaction(reader: SegmentReader, at: Offset, pause: Pause): Promise<boolean> {
  const { log } = reader;
  const { from, open } = await openAtSnapshot(reader);
  for (const segment of log.segments.from(from).filter(({ baseOffset }) => baseOffset < at)) {
    for await (const part of walkSegment(new SegmentReader(log, segment, pause))) {
      if (!('header' in part)) continue;
      const { baseOffset, producerId, isControl, isTransactional } = part.header;
      if (baseOffset >= at) break;
      if (isControl) open.delete(producerId);
      else if (isTransactional) open.add(producerId);
    }
  }
  return open.size > 0;
}

/** Returns the offset of the last producer snapshot before a segment, and the producers with an open transaction there. */
async function openAtSnapshot({
  log,
  segment,
}: Pick<SegmentReader, 'log' | 'segment'>): Promise<{ readonly from: Offset; readonly open: Set<ProducerId> }> {
  const { offset, entries } = await awaitSteps(
    log.snapshots.loadNewest(log.segments.first.baseOffset, segment.baseOffset),
  );
  const open = entries.filter((each) => each.currentTxnFirstOffset >= 0).map((each) => each.producerId);
  return { from: offset, open: new Set(open) };
}

/** Whether a range is one batch with a valid header. At any other range, a start skips the rest of the segment. */
async function hasIntactLength(reader: SegmentReader, { position, bytes }: CorruptRange): Promise<boolean> {
  const start = bytes < BATCH_HEADER_BYTES ? undefined : await reader.bytes(position, BATCH_HEADER_BYTES);
  return start !== undefined && tryReadBatchHeader(start)?.sizeInBytes === bytes;
}
