export { GroupCoordinators, type TransactionOffsetsRequest } from './group-coordinators';
