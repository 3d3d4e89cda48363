export { addOrVerifyPartitions } from './add-or-verify-partitions';
export { TransactionCoordinators } from './transaction-coordinators';
export { serveTransactions } from './serve-transactions';
