import type { ProducerIdentity } from './producer-identity';

/** A transaction that ended: what it committed of offsets counts from now on, or never. */
export interface TransactionEnd extends ProducerIdentity {
  readonly type: 'TransactionEnd';
  readonly outcome: 'commit' | 'abort';
  /** Leader epoch of the transaction's coordinator. */
  readonly coordinatorEpoch: number;
}

/** A record as it stands in the log. */
export interface KeyedBytes {
  readonly key: Buffer;
  /** Null removes what the key names. */
  readonly value: Buffer | null;
}

/** What one record or marker in the log is, or is to be. */
export type LogEntry = (KeyedBytes & { readonly transaction?: ProducerIdentity }) | TransactionEnd;
