import { MalformedInput } from '@milena/bytes';
import { producerId, timestampMs } from '@milena/model';
import { readBatchHeader } from '../batch-header';
import { encodeControlBatch } from './control-record';
import { encodeTransactionMarker, readTransactionMarker } from './transaction-marker';

const TS = timestampMs(1767225600000);

describe('transaction marker', () => {
  it.each([
    ['commit', '00000001'],
    ['abort', '00000000'],
  ] as const)('of a %s is a control batch with the bytes that Kafka writes', (outcome, key) => {
    const marker = { outcome, coordinatorEpoch: 7, producerId: producerId(4001), producerEpoch: 3, timestamp: TS };
    const batch = encodeTransactionMarker(marker);
    expect(readBatchHeader(batch)).toMatchObject({
      isControl: true,
      isTransactional: true,
      producerId: 4001,
      producerEpoch: 3,
      baseSequence: -1,
      recordCount: 1,
    });
    // Length 16, no attributes, no deltas, then key and value with their lengths, and no headers.
    expect(batch.subarray(61).toString('hex')).toBe(`2000000008${key}0c00000000000700`);
    expect(readTransactionMarker(batch)).toEqual({ outcome, coordinatorEpoch: 7 });
  });

  it('rejects other control records', () => {
    const batch = encodeControlBatch({
      baseOffset: 0 as never,
      partitionLeaderEpoch: 0,
      timestamp: TS,
      records: [{ type: 'snapshot-footer' }],
    });
    expect(() => readTransactionMarker(batch)).toThrow(MalformedInput);
  });
});
