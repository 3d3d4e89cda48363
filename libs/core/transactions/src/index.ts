export { addPartitions, verifyPartitions } from './add-partitions';
export {
  completeTransaction,
  endTransaction,
  type EndTransactionRequest,
  type EndTransactionResponse,
} from './end-transaction';
export { abortTimedOut, expireTransactionalIds } from './expiry';
export { initProducerId, type InitProducerRequest, type InitProducerResponse } from './init-producer-id';
export {
  EPOCH_PER_TRANSACTION,
  NEEDS_PRODUCER_ID,
  type Transaction,
  type TransactionDecision,
  type TransactionDecisionContext,
  type TransactionRecord,
  type TransactionStatus,
} from './transaction';
export { transactionFilter } from './transaction-filter';
export { decodeTransactionRecord, encodeTransactionRecord, TRANSACTION_STATUSES } from './transaction-record-codec';
export { TransactionsImage } from './transactions-image';
