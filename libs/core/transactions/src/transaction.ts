import type { ProducerId, TopicPartitions } from '@milena/model';

/** The state of a transactional id's last transaction, under Kafka's names. */
export type TransactionStatus =
  | 'Empty'
  | 'Ongoing'
  /** The outcome is decided and markers are being written. */
  | 'PrepareCommit'
  | 'PrepareAbort'
  | 'CompleteCommit'
  | 'CompleteAbort';

/** The state of a transactional id: its producer and its last transaction (Kafka's TransactionMetadata). */
export interface Transaction {
  readonly producerId: ProducerId;
  /** The producer epoch, which the markers also carry while they are being written. */
  readonly producerEpoch: number;
  /**
   * The previous epoch, if the producer itself requested the bump; used to recognize retries. -1 for none. Not
   * persisted.
   */
  readonly lastProducerEpoch: number;
  /** The previous producer id, whose epochs were exhausted; -1 for none. */
  readonly previousProducerId: ProducerId;
  /** The producer id to switch to once the markers are written, because the epochs are exhausted; -1 for none. */
  readonly nextProducerId: ProducerId;
  readonly timeoutMs: number;
  readonly status: TransactionStatus;
  /** The partitions in the transaction, by topic; empty if there is no transaction. */
  readonly partitions: readonly TopicPartitions[];
  /** Wall-clock time of the last change, in ms. */
  readonly updatedMs: number;
  /** Wall-clock time at which the last transaction started, in ms; -1 for none. */
  readonly startedMs: number;
  /**
   * The `transaction.version` of the client that ended the transaction. From 2 on, each transaction has its own epoch
   * (KIP-890).
   */
  readonly version: number;
}

/** A record of `__transaction_state`. An undefined value is a tombstone. */
export type TransactionRecord =
  | { readonly type: 'Transaction'; readonly transactionalId: string; readonly value: Transaction | undefined }
  /** A record type unknown to this version. */
  | { readonly type: 'Unknown'; readonly keyVersion: number };

/** The records that a request writes, and the response to send once they are committed. */
export interface TransactionDecision<Response> {
  readonly records: readonly TransactionRecord[];
  readonly response: Response;
}

/** The external inputs of a transaction decision. */
export interface TransactionDecisionContext {
  readonly wallMs: number;
  /** An unused producer id. Set only after a decision has returned `NEEDS_PRODUCER_ID`. */
  readonly freshProducerId?: ProducerId;
}

/** A response that means: allocate a producer id and run the decision again. */
export const NEEDS_PRODUCER_ID = 'needs-producer-id';

/** The first `transaction.version` in which every transaction has its own epoch (KIP-890). */
export const EPOCH_PER_TRANSACTION = 2;

/** The largest producer epoch. Clients never receive it, so that there is always an epoch to fence them with. */
export const PRODUCER_EPOCH_MAX = 0x7fff;

/** Whether the epoch cannot be bumped again, so that the producer needs a new producer id. */
export function isEpochExhausted(epoch: number): boolean {
  return epoch >= PRODUCER_EPOCH_MAX - 1;
}

/** Builds a decision that writes nothing. */
export function unchanged<Response>(response: Response): TransactionDecision<Response> {
  return { records: [], response };
}

/** Builds a decision that writes the state of one transactional id. */
export function changed<Response>(
  transactionalId: string,
  value: Transaction | undefined,
  response: Response,
): TransactionDecision<Response> {
  return { records: [{ type: 'Transaction', transactionalId, value }], response };
}
