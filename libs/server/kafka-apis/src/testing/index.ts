export type { RequestContext } from '../api-handler';
export { addOffsetsToTxnApi } from '../transactions/add-offsets-to-txn';
export { testUuid, topicRecords } from './fake-broker';
export { fakeGroups } from './fake-groups';
export { fakeShares } from './fake-shares';
