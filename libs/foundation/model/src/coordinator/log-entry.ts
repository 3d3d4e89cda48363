import type { ProducerIdentity } from './producer-identity';

/** A transaction marker. On commit, the transaction's pending offsets take effect; on abort, they are discarded. */
export interface TransactionEnd extends ProducerIdentity {
  readonly type: 'TransactionEnd';
  readonly outcome: 'commit' | 'abort';
  /** Leader epoch of the transaction's coordinator. */
  readonly coordinatorEpoch: number;
}

/** The serialized key and value of a coordinator record. */
export interface KeyedBytes {
  readonly key: Buffer;
  /** Null for a tombstone. */
  readonly value: Buffer | null;
}

/** A serialized record or a transaction marker, read from or to be appended to a coordinator's log. */
export type LogEntry = (KeyedBytes & { readonly transaction?: ProducerIdentity }) | TransactionEnd;
