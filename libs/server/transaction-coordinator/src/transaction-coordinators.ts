import type { AddTransactionPartitions, TxnMarkerEntry } from '@milena/cluster-protocol';
import type { CoordinatorLocation } from '@milena/coordinator-runtime';
import type { ErrorName, Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type {
  EndTransactionRequest,
  EndTransactionResponse,
  InitProducerRequest,
  InitProducerResponse,
  Transaction,
} from '@milena/transactions';

/** A transactional id and its state. */
export interface NamedTransaction {
  readonly transactionalId: string;
  readonly transaction: Transaction;
}

/** The transactional ids of all `__transaction_state` partitions that this broker leads. */
export interface ListedTransactions {
  /** COORDINATOR_LOAD_IN_PROGRESS if the list is incomplete because a partition is still loading. */
  readonly error: ErrorName;
  readonly transactions: readonly NamedTransaction[];
}

/**
 * A broker's transaction coordinators, as API handlers use them: one per `__transaction_state` partition that it leads.
 * If this broker cannot serve a request, the error is COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR or
 * COORDINATOR_LOAD_IN_PROGRESS. A response that reflects a change is sent only after the change is committed with
 * acks=all.
 */
export interface TransactionCoordinators {
  /** Finds the coordinator of a transactional id. Creates `__transaction_state` if needed. */
  locate(transactionalId: string): Promise<Result<CoordinatorLocation>>;
  initProducerId(request: InitProducerRequest): Promise<InitProducerResponse>;
  addPartitions(request: AddTransactionPartitions): Promise<ErrorName>;
  endTransaction(request: EndTransactionRequest): Promise<EndTransactionResponse>;
  /**
   * Returns the committed state of a transactional id. Fails with TRANSACTIONAL_ID_NOT_FOUND if it is unknown or
   * expired.
   */
  describe(transactionalId: string): Result<Transaction>;
  list(): ListedTransactions;
  /**
   * Has the transaction coordinator, on any broker, add partitions to a transaction or verify them. An add is retried
   * briefly while the producer's previous transaction is completing.
   */
  admit(request: AddTransactionPartitions): Promise<ErrorName>;
  /** Writes markers to partitions that this broker leads. Returns one error code per partition, in request order. */
  writeEnds(ends: readonly TxnMarkerEntry[], timeoutMs: number, parent?: TraceContext): Promise<readonly ErrorName[]>;
}
