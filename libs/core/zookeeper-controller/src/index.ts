export {
  BROKER_SEQUENCE_PATH,
  BROKERS_PATH,
  CLUSTER_BRANCHES,
  CONTROLLER_EPOCH_PATH,
  CONTROLLER_PATH,
  DIRECTORIES,
} from './kafka-paths';
export { ClusterZnodes, DamagedZnode, type FoundZnode } from './load/cluster-znodes';
export { loadCluster, type LoadedCluster } from './load/load-cluster';
export { registeredBroker } from './load/registered-broker';
export { BrokerPushes } from './push/broker-pushes';
export { PushInbox, type PushedChange } from './push/push-inbox';
export type { PushedRecord, PushRequest, PushRoute, PushType } from './push/push-request';
export { changeWrites, type ImageChange } from './write/change-writes';
export { completingWrites } from './write/completing-writes';
export { controllerClaim, type Claimant, type FormerEpoch } from './write/controller-claim';
export { intoMultis, type MultiLimits } from './write/multis';
export type { WriteContext, WriteGroup } from './write/write-group';
export { openZnodes, securedZnodes, type ZnodeAcl } from './znode-acl';
