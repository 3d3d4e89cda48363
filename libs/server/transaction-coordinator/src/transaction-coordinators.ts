import type { AddTransactionPartitions, TransactionEnd } from '@milena/cluster-protocol';
import type { CoordinatorLocation } from '@milena/coordinator-runtime';
import type { ErrorName, Result } from '@milena/model';
import type {
  EndTransactionRequest,
  EndTransactionResponse,
  InitProducerRequest,
  InitProducerResponse,
  Transaction,
} from '@milena/transactions';

/** A transactional id and what is kept of it. */
export interface NamedTransaction {
  readonly transactionalId: string;
  readonly transaction: Transaction;
}

/** Transactional ids of all partitions of `__transaction_state` led here. */
export interface ListedTransactions {
  /** COORDINATOR_LOAD_IN_PROGRESS while some are missing. */
  readonly error: ErrorName;
  readonly transactions: readonly NamedTransaction[];
}

/**
 * The transaction coordinators of a broker as API handlers see them: one per partition of `__transaction_state` led here.
 * Where this broker cannot answer, the error is COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS.
 * Answers that tell of a change leave only after it is committed with acks=all.
 */
export interface TransactionCoordinators {
  /** Who coordinates a transactional id; creates `__transaction_state` when it does not exist yet. */
  locate(transactionalId: string): Promise<Result<CoordinatorLocation>>;
  initProducerId(request: InitProducerRequest): Promise<InitProducerResponse>;
  addPartitions(request: AddTransactionPartitions): Promise<ErrorName>;
  endTransaction(request: EndTransactionRequest): Promise<EndTransactionResponse>;
  /** Fails with TRANSACTIONAL_ID_NOT_FOUND for an id that nobody has used, or not lately. */
  describe(transactionalId: string): Result<Transaction>;
  list(): ListedTransactions;
  /**
   * Has the coordinator, wherever it is, add partitions to a transaction or confirm that it has them. While the producer's last
   * transaction is still ending it is asked again for a moment.
   */
  admit(request: AddTransactionPartitions): Promise<ErrorName>;
  /** Ends transactions in partitions that this broker leads; one error per partition, in the order of the request. */
  writeEnds(ends: readonly TransactionEnd[], timeoutMs: number): Promise<readonly ErrorName[]>;
}
