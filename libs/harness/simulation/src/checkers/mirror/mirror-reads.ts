import { batchesOf, decodeRecords } from '@milena/record-batch';
import type { FetchedPartition } from '../../workload/records/fetch-partition';
import { committedRecordsOf } from '../../workload/transactions/read-committed';
import { batchText, chainFrom, outcomesOf } from '../batch-chain';
import { MIRROR } from './invariants';
import type { MirrorBatch, MirrorHistory } from './mirror-history';
import { batchKey } from './source-history';

/** Checks a successful Fetch response against the log that its leader has committed (MR5, and MR8 for `read_committed`). */
export function checkMirrorFetch(
  history: MirrorHistory,
  found: FetchedPartition,
  { fetchOffset, isCommitted }: { readonly fetchOffset: number; readonly isCommitted: boolean },
): void {
  const chain = chainFrom(history.committedIn(found.currentLeaderEpoch), fetchOffset);
  const visible = new Set(committedRecordsOf(found, fetchOffset).offsets);
  const outcomes = outcomesOf(chain);
  let index = 0;
  for (const batch of batchesOf(Buffer.from(found.records ?? []))) {
    const at = chain.findIndex(({ header }) => batchKey(header) === batchKey(batch.header));
    const known = chain[at];
    if (known === undefined) return history.report(MIRROR.reads, `${batchText(batch)} was read, but is not committed`);
    const isRemovable = (each: MirrorBatch): boolean => history.mayCompact(each, outcomes.get(each));
    if (at < index || !chain.slice(index, at).every(isRemovable))
      return history.report(MIRROR.reads, `a fetch from ${fetchOffset} skipped to ${batchText(batch)}`);
    index = at + 1;
    const last = decodeRecords(batch.bytes).at(-1)?.offset ?? -1;
    if (!isCommitted || batch.header.isControl || last < fetchOffset) continue;
    const outcome = batch.header.isTransactional ? outcomes.get(known) : 'commit';
    // Exemption T7: a restarted leader knows a marker before it is replicated.
    if (outcome === undefined && history.hasInheritedMarkerAfter(batch, found.currentLeaderEpoch)) continue;
    if (outcome !== undefined && visible.has(last) === (outcome === 'commit')) continue;
    const was = visible.has(last) ? 'was read' : 'was listed as aborted';
    return history.report(MIRROR.outcomes, `${batchText(batch)} ${was}, but its outcome is ${outcome ?? 'open'}`);
  }
}

/** Checks MR9 for records that the mirror has acknowledged at `baseOffset`: they are there, and nowhere before. */
export function checkMirrorWrite(history: MirrorHistory, baseOffset: number, values: readonly string[]): void {
  const what = `${values.join()} was acknowledged at ${baseOffset}`;
  if (history.firstWritableEpoch === Infinity) return history.report(MIRROR.writes, `${what} by a read-only mirror`);
  if (baseOffset < history.deletedEnd) return;
  const places = localBatchesWith(history, values[0]).map(({ header }) => header.baseOffset);
  if (places.join() !== `${baseOffset}`)
    history.report(MIRROR.writes, `${what}, but is at: ${places.join() || 'none'}`);
}

/** Checks MR8 for a transaction of a local producer whose commit was acknowledged, once all markers are written. */
export function checkLocalCommit(history: MirrorHistory, value: string): void {
  const outcomes = outcomesOf(chainFrom(history.committed, history.deletedEnd));
  const found = localBatchesWith(history, value).map((batch) => outcomes.get(batch) ?? 'open');
  if (found.join() === 'commit' || (found.length === 0 && history.options.hasRetention)) return;
  history.report(MIRROR.outcomes, `${value} was committed, but the log has: ${found.join() || 'nothing'}`);
}

function localBatchesWith(history: MirrorHistory, firstValue: string | undefined) {
  return chainFrom(history.committed, history.deletedEnd).filter(
    ({ original, bytes }) => original === undefined && String(decodeRecords(bytes)[0]?.value) === firstValue,
  );
}
