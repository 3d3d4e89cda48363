import type { TopicPartitions } from '@milena/coordinator';
import type { ProducerId } from '@milena/model';

/** Where a transactional id stands; the names are Kafka's. */
export type TransactionStatus =
  | 'Empty'
  | 'Ongoing'
  /** Decided; markers are being written. */
  | 'PrepareCommit'
  | 'PrepareAbort'
  | 'CompleteCommit'
  | 'CompleteAbort';

/** What is kept of a transactional id: its producer, and its last transaction. */
export interface Transaction {
  readonly producerId: ProducerId;
  /** Of the producer and, while markers are being written, of the markers. */
  readonly producerEpoch: number;
  /** Epoch before the present one, if its producer asked for the change: a repeated request comes from it. -1 for none. Not kept. */
  readonly lastProducerEpoch: number;
  /** The producer id before this one, whose epochs were used up; -1 for none. */
  readonly previousProducerId: ProducerId;
  /** What the producer goes on with once the markers are written, because its epochs are used up; -1 for none. */
  readonly nextProducerId: ProducerId;
  readonly timeoutMs: number;
  readonly status: TransactionStatus;
  /** Where the transaction has written, by topic; empty when there is none. */
  readonly partitions: readonly TopicPartitions[];
  /** Wall clock of the last change, milliseconds. */
  readonly updatedMs: number;
  /** Wall clock at which the last transaction began; -1 for none. */
  readonly startedMs: number;
  /** `transaction.version` of the client that ended the transaction: from 2 on each has an epoch of its own (KIP-890). */
  readonly version: number;
}

/** What `__transaction_state` holds. Without a value the record removes what it names. */
export type TransactionRecord =
  | { readonly type: 'Transaction'; readonly transactionalId: string; readonly value: Transaction | undefined }
  /** A kind of record this version knows nothing of. */
  | { readonly type: 'Unknown'; readonly keyVersion: number };

/** What is to be written of a transactional id, and the answer once that is committed. */
export interface TransactionDecision<Response> {
  readonly records: readonly TransactionRecord[];
  readonly response: Response;
}

/** What a decision may need from outside. */
export interface TransactionMoment {
  readonly wallMs: number;
  /** A producer id nobody has; only there when a decision has asked for it. */
  readonly freshProducerId?: ProducerId;
}

/** A decision that has to be made again with a fresh producer id. */
export const NEEDS_PRODUCER_ID = 'needs-producer-id';

/** `transaction.version` from which on every transaction has an epoch of its own. */
export const EPOCH_PER_TRANSACTION = 2;

/** Clients never get the largest epoch, so that there is always one to fence them with. */
export const PRODUCER_EPOCH_MAX = 0x7fff;

/** Whether a producer with this epoch needs another producer id for the next one. */
export function isEpochExhausted(epoch: number): boolean {
  return epoch >= PRODUCER_EPOCH_MAX - 1;
}

/** An answer without a change. */
export function unchanged<Response>(response: Response): TransactionDecision<Response> {
  return { records: [], response };
}

/** A change of one transactional id and its answer. */
export function changed<Response>(
  transactionalId: string,
  value: Transaction | undefined,
  response: Response,
): TransactionDecision<Response> {
  return { records: [{ type: 'Transaction', transactionalId, value }], response };
}
