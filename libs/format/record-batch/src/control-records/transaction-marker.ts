import { ByteReader, ByteWriter, MalformedInput } from '@milena/bytes';
import { NO_EPOCH, ZERO_OFFSET, type ProducerId, type TimestampMs } from '@milena/model';
import { decodeRecords } from '../decode-records';
import { encodeBatch } from '../encode-batch';

/** How a transaction ended. */
export type TransactionOutcome = 'commit' | 'abort';

/** A transaction marker, which ends a producer's transaction in one partition (KIP-98, EndTxnMarker). */
export interface TransactionMarker {
  readonly outcome: TransactionOutcome;
  /** Epoch of the transaction coordinator that wrote the marker. */
  readonly coordinatorEpoch: number;
}

/** A transaction marker to encode, with the producer whose transaction it ends. */
export interface NewTransactionMarker extends TransactionMarker {
  readonly producerId: ProducerId;
  readonly producerEpoch: number;
  readonly timestamp: TimestampMs;
}

const ABORT = 0;
const COMMIT = 1;

/** Encodes a control batch with one transaction marker, for the partition leader to append. */
export function encodeTransactionMarker(marker: NewTransactionMarker): Buffer {
  const { outcome, coordinatorEpoch, producerId, producerEpoch, timestamp } = marker;
  const key = new ByteWriter(4);
  key.int16(0);
  key.int16(outcome === 'commit' ? COMMIT : ABORT);
  const value = new ByteWriter(6);
  value.int16(0);
  value.int32(coordinatorEpoch);
  return encodeBatch({
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: NO_EPOCH,
    records: [{ key: key.finish(), value: value.finish() }],
    timestamp,
    isControl: true,
    isTransactional: true,
    producerId,
    producerEpoch,
  });
}

/**
 * Reads the transaction marker from a producer's control batch. Returns undefined if compaction has emptied the batch.
 * Throws MalformedInput if the record is not a valid marker.
 */
export function readTransactionMarker(batch: Buffer): TransactionMarker | undefined {
  const [record] = decodeRecords(batch);
  if (record === undefined) return undefined;
  if (record.key === null || record.value === null)
    throw new MalformedInput('transaction marker has no key or no value');
  const key = new ByteReader(record.key);
  key.int16();
  const type = key.int16();
  if (type !== ABORT && type !== COMMIT) throw new MalformedInput(`unknown transaction marker type ${type}`);
  const value = new ByteReader(record.value);
  value.int16();
  return { outcome: type === COMMIT ? 'commit' : 'abort', coordinatorEpoch: value.int32() };
}
