export { addOrVerifyPartitions } from './add-or-verify-partitions';
export { createTransactionCoordinators, type HostedTransactions } from './create-transaction-coordinators';
export { serveTransactions } from './serve-transactions';
export type { TransactionCoordinators } from './transaction-coordinators';
