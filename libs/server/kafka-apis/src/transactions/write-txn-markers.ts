import type { TxnMarkerEntry } from '@milena/cluster-protocol';
import { writeTxnMarkers } from '@milena/kafka-protocol';
import { errorCode, producerId, type Int64 } from '@milena/model';
import type { ApiHandler } from '../api-handler';

const TIMEOUT_MS = 30_000;
/** First `transaction.version` in which markers carry a bumped producer epoch (KIP-1228). */
const EPOCHS_SINCE = 2;

/** Whether a value is a valid producer id: a non-negative safe integer. */
const isProducerId = (id: Int64): id is number => typeof id === 'number' && id >= 0;

/**
 * WriteTxnMarkers: writes transaction markers to partitions that this broker leads, so that an administrator can abort
 * a hanging transaction (KIP-664). Milena's own coordinators use gRPC instead.
 */
export const writeTxnMarkersApi: ApiHandler<typeof writeTxnMarkers> = {
  api: writeTxnMarkers,
  async handle({ markers }, { broker }) {
    const isPossible = markers.every((marker) => isProducerId(marker.producerId) && marker.producerEpoch >= 0);
    const ends = markers.map(({ topics, ...marker }): TxnMarkerEntry => ({
      producerId: producerId(isProducerId(marker.producerId) ? marker.producerId : 0),
      producerEpoch: marker.producerEpoch,
      coordinatorEpoch: marker.coordinatorEpoch,
      outcome: marker.transactionResult ? 'commit' : 'abort',
      endsEpoch: marker.transactionVersion >= EPOCHS_SINCE,
      decision: 0,
      partitions: topics.map(({ name, partitionIndexes }) => ({ topic: name, partitions: partitionIndexes })),
    }));
    const errors = isPossible ? await broker.transactions.writeEnds(ends, TIMEOUT_MS) : [];
    let next = 0;
    return {
      markers: markers.map(({ producerId: id, topics }) => ({
        producerId: id,
        topics: topics.map(({ name, partitionIndexes }) => ({
          name,
          partitions: partitionIndexes.map((partitionIndex) => ({
            partitionIndex,
            errorCode: errorCode(errors[next++] ?? 'INVALID_REQUEST'),
          })),
        })),
      })),
    };
  },
};
