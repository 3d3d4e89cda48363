import { NO_OFFSET, offset, producerId, timestampMs, type ErrorName } from '@milena/model';
import { MIRROR_COORDINATOR_EPOCH, type ProducerEntry } from './producer-state';
import { validateMarker, type TransactionMarker } from './validate-marker';

const entry: ProducerEntry = {
  producerId: producerId(1),
  epoch: 4,
  batches: [],
  lastTimestamp: timestampMs(0),
  coordinatorEpoch: 7,
  currentTxnFirstOffset: offset(100),
};

function verdict(known: ProducerEntry | undefined, marker: Partial<TransactionMarker>): ErrorName {
  const result = validateMarker(known, { producerEpoch: 4, coordinatorEpoch: 7, endsEpoch: false, ...marker });
  return result.ok ? 'NONE' : result.error.code;
}

describe('a transaction marker', () => {
  it('with an older producer epoch or coordinator epoch is rejected', () => {
    expect(verdict(entry, { producerEpoch: 3 })).toBe('INVALID_PRODUCER_EPOCH');
    expect(verdict(entry, { coordinatorEpoch: 6 })).toBe('TRANSACTION_COORDINATOR_FENCED');
    expect(verdict(entry, {})).toBe('NONE');
    expect(verdict(undefined, { producerEpoch: 0, coordinatorEpoch: 0 })).toBe('NONE');
  });

  it('that was delayed does not end the next transaction if each transaction has its own epoch (KIP-1228)', () => {
    expect(verdict(entry, { endsEpoch: true })).toBe('INVALID_PRODUCER_EPOCH');
    expect(verdict(entry, { endsEpoch: true, producerEpoch: 5 })).toBe('NONE');
    expect(verdict({ ...entry, currentTxnFirstOffset: NO_OFFSET }, { endsEpoch: true })).toBe('NONE');
  });

  it('does not end a mirrored transaction with the same producer id, and gets a retriable error', () => {
    expect(verdict({ ...entry, coordinatorEpoch: MIRROR_COORDINATOR_EPOCH }, {})).toBe('KAFKA_STORAGE_ERROR');
  });
});
