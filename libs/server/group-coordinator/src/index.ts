export { GroupCoordinators, type TransactionOffsetsRequest } from './create-group-coordinators';
