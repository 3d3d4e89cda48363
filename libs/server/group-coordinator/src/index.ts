export { createGroupCoordinators, type HostedCoordinators } from './create-group-coordinators';
export type { GroupCoordinators, TransactionOffsetsRequest } from './group-coordinators';
