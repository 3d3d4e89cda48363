import type { TransactionEnd } from '@milena/cluster-protocol';
import { writeTxnMarkers } from '@milena/kafka-protocol';
import { errorCode, producerId, type Int64 } from '@milena/model';
import type { ApiHandler } from '../api-handler';

const TIMEOUT_MS = 30_000;
/** `transaction.version` from which on markers have an epoch of their own (KIP-1228). */
const EPOCHS_SINCE = 2;

/** No producer has a negative id, or one that is not a safe integer. */
const isProducerId = (id: Int64): id is number => typeof id === 'number' && id >= 0;

/**
 * WriteTxnMarkers: ends transactions in partitions led here, for administrators that abort a hanging one (KIP-664). Our own
 * coordinators ask over gRPC.
 */
export const writeTxnMarkersApi: ApiHandler<typeof writeTxnMarkers> = {
  api: writeTxnMarkers,
  async handle({ markers }, { broker }) {
    const isPossible = markers.every((marker) => isProducerId(marker.producerId) && marker.producerEpoch >= 0);
    const ends = markers.map(({ topics, ...marker }): TransactionEnd => ({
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
