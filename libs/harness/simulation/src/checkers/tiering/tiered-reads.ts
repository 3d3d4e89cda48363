import type { ErrorName } from '@milena/model';
import { batchesOf } from '@milena/record-batch';
import { TIERING, type PartitionHistory } from './partition-history';
import { batchAt, batchText, chainFrom, outcomesOf } from '../batch-chain';

/** A Fetch request for one partition, and the response of the leader of `epoch`. */
export interface CheckedFetch {
  readonly epoch: number;
  readonly fetchOffset: number;
  /** The virtual time of the request. */
  readonly sentMs: number;
  readonly error: ErrorName;
  readonly logStartOffset: number;
  /** The high watermark, or the last stable offset for `read_committed`. */
  readonly endOffset: number;
  readonly records: Buffer;
  /** For `read_committed`: the offsets of the records that the consumer does not drop as aborted. */
  readonly visibleOffsets: (() => readonly number[]) | undefined;
}

/** A ListOffsets request by time, and the response of the leader of `epoch`. */
export interface CheckedLookup {
  readonly epoch: number;
  readonly timestamp: number;
  /** A high watermark that the leader had before the request. */
  readonly highWatermark: number;
  /** -1 if the leader found no record. */
  readonly offset: number;
}

/** Checks TS6 and T5: a response has the leader's batches from the fetch offset on, and the right aborted transactions. */
export function checkFetch(history: PartitionHistory, fetch: CheckedFetch): void {
  const { epoch, fetchOffset, error, endOffset, visibleOffsets } = fetch;
  const last = history.chainOf(epoch);
  const report = (invariant: string, text: string): void =>
    history.report(invariant, `the fetch at ${fetchOffset} in epoch ${epoch} ${text}`);
  if (error === 'OFFSET_OUT_OF_RANGE') {
    const retained = history.retention.firstRetained(last, Math.max(fetchOffset, history.remoteStart), fetchOffset + 1);
    // After an unclean election the offset may have been beyond the log end, which has passed it since.
    if (retained !== undefined && retained.seenMs < fetch.sentMs) report(TIERING.reads, 'is out of range');
  }
  if (error !== 'NONE') return;
  history.checkLogStart(last, fetch.logStartOffset, `the log start offset in epoch ${epoch}`);
  const found = [...batchesOf(fetch.records)];
  if (found.length === 0) return;
  const expected = chainFrom(last, fetchOffset);
  const wrong = found.find((batch, at) => expected[at]?.bytes.equals(batch.bytes) !== true);
  if (wrong !== undefined)
    return report(TIERING.reads, `returned ${batchText(wrong)}, which the log does not have there`);
  const returned = expected.slice(0, found.length);
  const early = returned.find(({ header }) => header.nextOffset > endOffset);
  if (early !== undefined) return report('P2 nothing read past the high watermark', `returned ${batchText(early)}`);
  if (visibleOffsets === undefined) return;
  const outcomes = outcomesOf(expected);
  const visible = new Set(visibleOffsets());
  for (const batch of returned) {
    if (batch.marker !== undefined) continue;
    const outcome = batch.header.isTransactional ? (batch.remoteOutcome ?? outcomes.get(batch) ?? 'open') : 'commit';
    const isVisible = visible.has(batch.header.lastOffset);
    const shown = isVisible ? 'commit' : 'abort';
    if (outcome === shown) continue;
    // An unclean leader may have had its own marker before another one uploaded the transaction with the other outcome.
    const beforeUpload = expected.filter(({ seenMs }) => seenMs < (batch.uploadedMs ?? -Infinity));
    if (outcomesOf(beforeUpload).get(batch) === shown) continue;
    const text = `${isVisible ? 'shows' : 'hides'} ${batchText(batch)}, whose outcome is: ${outcome}`;
    return report('T5 aborted transactions of a fetch', text);
  }
}

/** Checks TS6: a lookup by time returns the first record that is late enough, unless that record may be deleted. */
export function checkLookup(
  history: PartitionHistory,
  { epoch, timestamp, highWatermark, offset }: CheckedLookup,
): void {
  const last = history.chainOf(epoch);
  const report = (text: string): void =>
    history.report(TIERING.reads, `the lookup of time ${timestamp} in epoch ${epoch} returned ${offset}, ${text}`);
  const found = offset < 0 ? undefined : batchAt(last, offset);
  if (
    offset >= 0 &&
    (found === undefined || offset >= found.header.nextOffset || found.header.maxTimestamp < timestamp)
  ) {
    return report('where the log has no such record');
  }
  const end = offset < 0 ? highWatermark : offset;
  if (end <= history.remoteStart) return;
  const skipped = chainFrom(last, history.remoteStart).find(
    (batch) =>
      batch.header.baseOffset < end &&
      batch.header.maxTimestamp >= timestamp &&
      !history.retention.mayDelete(batch, end),
  );
  if (skipped !== undefined) report(`not ${batchText(skipped)}`);
}
