import { defineApi } from '../../api';
import { array, bool, int16, int32, int32List, int64Exact, int8, string } from '../../field';

/**
 * WriteTxnMarkers (27): writes commit or abort markers to partitions that a broker leads. Sent by transaction
 * coordinators and by tools that abort hanging transactions (KIP-664). v1 flexible; v2 transaction version (KIP-1228).
 */
export const writeTxnMarkers = defineApi({
  key: 27,
  name: 'WriteTxnMarkers',
  versions: { min: 1, max: 2 },
  flexibleSince: 1,
  request: {
    markers: array('0+', {
      producerId: int64Exact('0+'),
      producerEpoch: int16('0+'),
      transactionResult: bool('0+'),
      topics: array('0+', { name: string('0+'), partitionIndexes: int32List('0+') }),
      coordinatorEpoch: int32('0+'),
      transactionVersion: int8('2+'),
    }),
  },
  response: {
    markers: array('0+', {
      producerId: int64Exact('0+'),
      topics: array('0+', {
        name: string('0+'),
        partitions: array('0+', { partitionIndex: int32('0+'), errorCode: int16('0+') }),
      }),
    }),
  },
});
