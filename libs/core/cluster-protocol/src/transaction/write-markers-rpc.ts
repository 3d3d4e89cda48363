import { errorCode, errorName, type ErrorName, type ProducerId } from '@milena/model';
import { TransactionService } from '@milena/proto/transaction/transaction';
import type { TransactionMarker } from '@milena/replication';
import { defineRpc } from '../rpc';
import { naturalFromWire, offsetFromWire } from '../wire-values';
import { producerIdFromWire, topicsFromWire, topicsToWire, type TransactionTopicPartitions } from './transaction-wire';

/** The commit or abort marker of one transaction, with the partitions to which it must be written. */
export interface TxnMarkerEntry extends TransactionMarker {
  readonly producerId: ProducerId;
  readonly outcome: 'commit' | 'abort';
  /** Sequence number of the commit or abort decision within the coordinator epoch; 0 if there is none. */
  readonly decision: number;
  readonly partitions: readonly TransactionTopicPartitions[];
}

/** Writes transaction markers to partitions that a broker leads. Returns one error per partition, in request order. */
export const writeMarkersRpc = defineRpc(
  TransactionService.method.writeMarkers,
  {
    toWire: (ends: readonly TxnMarkerEntry[]) => ({
      markers: ends.map(({ outcome, partitions, producerId, decision, ...end }) => ({
        ...end,
        producerId: BigInt(producerId),
        decision: BigInt(decision),
        isCommit: outcome === 'commit',
        topics: topicsToWire(partitions),
      })),
    }),
    fromWire: ({ markers }): readonly TxnMarkerEntry[] =>
      markers.map((marker) => ({
        producerId: producerIdFromWire(marker.producerId),
        producerEpoch: naturalFromWire(marker.producerEpoch, 'producer epoch'),
        coordinatorEpoch: naturalFromWire(marker.coordinatorEpoch, 'coordinator epoch'),
        endsEpoch: marker.endsEpoch,
        decision: offsetFromWire(marker.decision),
        outcome: marker.isCommit ? 'commit' : 'abort',
        partitions: topicsFromWire(marker.topics),
      })),
  },
  {
    toWire: (errors: readonly ErrorName[]) => ({ errorCodes: errors.map(errorCode) }),
    fromWire: ({ errorCodes }): readonly ErrorName[] => errorCodes.map(errorName),
  },
);
