import type { OffsetAndEpoch } from '@milena/model';
import { endOffsetForEpoch } from './epoch-ends';
import type { DivergingEpoch, FetchRequest } from '../messages';
import type { RaftLog } from '../raft-log';

/** The kind of response that the leader gives to a fetch offset and last fetched epoch. */
export type FetchDecision =
  | { readonly type: 'records' }
  | { readonly type: 'diverging'; readonly divergingEpoch: DivergingEpoch }
  | { readonly type: 'snapshot'; readonly snapshotId: OffsetAndEpoch }
  /** The fetch offset is before the log start offset, and there is no snapshot. */
  | { readonly type: 'nothing' };

/**
 * Decides whether a fetch gets records, a diverging epoch (Raft's consistency check, KIP-595) or a snapshot id
 * (KIP-630; kraft.md 3.6). The snapshot offered is always the latest, which leaves the fewest records to fetch
 * afterwards (KAFKA-15076).
 */
export function decideFetch(
  log: RaftLog,
  { fetchOffset, lastFetchedEpoch }: Pick<FetchRequest, 'fetchOffset' | 'lastFetchedEpoch'>,
): FetchDecision {
  const latest = log.latestSnapshot();
  if (latest !== undefined && needsSnapshot(log, fetchOffset, lastFetchedEpoch)) {
    return { type: 'snapshot', snapshotId: latest };
  }
  if (fetchOffset < log.startOffset()) return { type: 'nothing' };
  if (fetchOffset === 0) return { type: 'records' };
  const end = endOffsetForEpoch(log, lastFetchedEpoch);
  if (end.epoch === lastFetchedEpoch && end.offset >= fetchOffset) return { type: 'records' };
  return { type: 'diverging', divergingEpoch: { epoch: end.epoch, endOffset: end.offset } };
}

function needsSnapshot(log: RaftLog, fetchOffset: number, lastFetchedEpoch: number): boolean {
  const start = log.startOffset();
  const oldest = log.oldestSnapshot();
  // For an empty log, a snapshot is less data to transfer than the records it replaces (KAFKA-15078).
  if (fetchOffset === 0 || fetchOffset < start) return true;
  // Below the epoch of the oldest snapshot, the leader can no longer find the point of divergence.
  if (oldest === undefined || lastFetchedEpoch < oldest.epoch) return oldest !== undefined;
  return fetchOffset === start && lastFetchedEpoch !== oldest.epoch;
}
