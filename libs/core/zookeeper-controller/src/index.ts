export {
  BROKER_SEQUENCE_PATH,
  BROKERS_PATH,
  CLUSTER_SUBTREES,
  CONTROLLER_EPOCH_PATH,
  CONTROLLER_PATH,
  NOTIFICATION_PATHS,
  PERSISTENT_PATHS,
} from './kafka-paths';
export { ClusterZnodes, CorruptZnode, type FoundZnode } from './load/cluster-znodes';
export { loadCluster, type LoadedCluster } from './load/load-cluster';
export { registeredBroker } from './load/registered-broker';
export { BrokerPushes } from './push/broker-pushes';
export { PushInbox, type PushedChange } from './push/push-inbox';
export type { PushedRecord, PushRequest, PushType } from './push/push-request';
export { changeWrites, type ImageChange } from './write/change-writes';
export { recoveryWrites } from './write/recovery-writes';
export { controllerClaim, type FormerEpoch } from './write/controller-claim';
export { intoMultis } from './write/multis';
export type { WriteContext, WriteGroup } from './write/write-group';
export { openZnodes, securedZnodes, type ZnodeAcl } from './znode-acl';
