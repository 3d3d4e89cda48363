export { addOrVerifyPartitions } from './add-or-verify-partitions';
export { TransactionCoordinators } from './create-transaction-coordinators';
export { serveTransactions } from './serve-transactions';
