import type { AbortedTransaction, PartitionLog } from '@milena/log-store';
import { hasRemoteRecords, NO_OFFSET, type Offset, type RemoteLogState, type TimestampMs } from '@milena/model';
import { encodeTransactionMarker } from '@milena/record-batch';
import type { ProducerEntry } from '@milena/replication';

/** What the remote log shows about the transactions at its end. */
export interface RemoteTransactions {
  readonly endOffset: Offset;
  readonly producers: readonly ProducerEntry[];
  readonly abortedTransactions: readonly AbortedTransaction[];
}

/**
 * Returns the producers whose open transaction began below the end of the remote log. Only records below the last stable
 * offset are uploaded, so the markers of these transactions were committed, and this log has lost them.
 */
export function producersWithLostMarker(log: PartitionLog, remote: RemoteLogState): readonly ProducerEntry[] {
  // A corrupt range may hold the marker, and the producer's next transaction would then get the wrong outcome.
  if (!hasRemoteRecords(remote) || log.integrity.corruptRanges().length > 0) return [];
  return [...log.producers()].filter(({ currentTxnFirstOffset: first }) => first >= 0 && first < remote.endOffset);
}

/** Encodes the markers that end the transactions of `lost`, with the outcomes that readers of the remote log see. */
export function encodeLostMarkers(
  lost: readonly ProducerEntry[],
  { endOffset, producers, abortedTransactions }: RemoteTransactions,
  timestamp: TimestampMs,
): readonly Buffer[] {
  const spanning = new Set(
    producers.flatMap((each) => (each.currentTxnFirstOffset === NO_OFFSET ? [] : each.producerId)),
  );
  const aborted = new Set(abortedTransactions.flatMap((each) => (each.lastOffset >= endOffset ? each.producerId : [])));
  // The uploader cannot have waited for a transaction that it did not know, because its records there were deleted.
  return lost
    .filter(({ producerId }) => spanning.has(producerId))
    .map(({ producerId, epoch: producerEpoch, coordinatorEpoch }) => {
      const outcome = aborted.has(producerId) ? 'abort' : 'commit';
      return encodeTransactionMarker({ producerId, producerEpoch, coordinatorEpoch, outcome, timestamp });
    });
}
