export { MalformedInput } from '@milena/bytes';
export { brokerBody, readBrokerBody, type BrokerBody } from './bodies/broker-body';
export {
  clusterIdBody,
  controllerBody,
  controllerEpochBody,
  readClusterIdBody,
  readControllerBody,
  readControllerEpochBody,
} from './bodies/controller-bodies';
export { partitionStateBody, readPartitionStateBody, type PartitionStateBody } from './bodies/partition-state-body';
export {
  configBody,
  featureBody,
  producerIdBlockBody,
  readConfigBody,
  readFeatureBody,
  readProducerIdBlockBody,
  type FeatureLevels,
  type ProducerIdBlock,
} from './bodies/settings-bodies';
export { readTopicBody, topicBody, type PartitionAssignment, type TopicBody } from './bodies/topic-body';
export {
  callTo,
  type CreatedZnode,
  type CreateOptions,
  type ReadOptions,
  type ZnodeChildren,
  type ZnodeData,
} from './client/call-to';
export {
  ClientSession,
  type ClientCredentials,
  type ClientSessionOptions,
  type SessionEnd,
} from './client/client-session';
export { parseConnectString, type ZookeeperAddress } from './client/connect-string';
export { readWriteOutcome } from './client/write-outcome';
export type { ZookeeperCall, ZookeeperResult, ZookeeperStep } from './client/zookeeper-call';
export { CREATOR_ACL, OPEN_ACL, READ_ONLY_ACL } from './protocol/acl';
export {
  fourLetterWord,
  NOT_SERVING,
  notWhitelisted,
  whitelistedWords,
  type SupportedWord,
} from './protocol/four-letter-word';
export {
  encodeConnectResponse,
  EXPIRED,
  PASSWORD_BYTES,
  readConnectRequest,
  type ConnectRequest,
  type ConnectResponse,
} from './protocol/handshake';
export { OPERATION_IDS, operationOf, type Operation } from './protocol/operation';
export { encodeReply, type ClientIdentity, type Reply, type ReplyBody, type StepResult } from './protocol/reply';
export type {
  AddWatchRequest,
  AuthRequest,
  MultiReadRequest,
  MultiRequest,
  RequestOf,
  SelectWatchesRequest,
  SetWatchesRequest,
  TransactionStep,
  WatchableRead,
  ZookeeperRequest,
} from './protocol/request';
export { readRequest, readRequestHeader, type RequestHeader } from './protocol/request-reader';
export {
  consText,
  mntrText,
  settingsText,
  srvrText,
  statText,
  type ClientStatus,
  type ServerRole,
  type ServerStatus,
} from './protocol/server-status';
export { ConnectionStatistics } from './protocol/connection-statistics';
export { dumpText, type ListedSessions } from './protocol/session-listing';
export { encodeWatchEvent, type WatchEvent, type WatchEventType } from './protocol/watch-event';
export { watchGroupsText, wchsText, type WatchGroups } from './protocol/watch-listing';
export type { ZookeeperError } from './protocol/zookeeper-error';
export type { ZnodeStat } from './protocol/znode-stat';
export { isKafkaChroot } from './projection/kafka-mount';
export type { LeaderChangeInLog, ProjectedTreeOptions } from './projection/projected-tree';
export type { ProjectedChange } from './projection/projected-topics';
export { clientSessionId, loggedSessionId, readerSessionId, sessionIdText } from './sessions/session-id';
export { LEASE_STEP_MS, SessionLeases } from './sessions/session-leases';
export { negotiatedTimeoutMs, type Session, type SessionTimeouts } from './sessions/session';
export { ClientTree, type OwnedZnodes } from './tree/client-tree';
export type { LogChange } from './tree/log-change';
export { znodeStat, type OnZnodeEvent, type Znode, type ZnodeTree } from './tree/znode';
export { isZnodePath } from './tree/znode-path';
export { catchUpWatches, type CaughtUpWatches } from './watches/missed-events';
export { WatchRegistry, type WatchKind, type WatchLimits } from './watches/watch-registry';
export type {
  AttachedSession,
  AttachSessionRequest,
  AttachSessionResponse,
  ClientReplies,
  RenewedSession,
  ClientWrites,
  SessionState,
  WriteZnodesRequest,
  WriteZnodesResponse,
} from './writes/write-requests';
export { createAccessCheck, SUPER_USER, type AccessCheck } from './writes/access';
export {
  decideWrites,
  DEFAULT_CHANGE_BYTES_MAX,
  sessionState,
  type WriteDecision,
  type WriteSettings,
} from './writes/decide-writes';
export { decideAttach, decideExpiry, decideZnodeExpiry, type AttachDecision } from './writes/decide-sessions';
