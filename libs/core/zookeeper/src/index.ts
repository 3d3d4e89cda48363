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
export { legacyKeyHashBody, readLegacyKeyHashBody } from './bodies/legacy-key-hash-body';
export {
  migrationBody,
  readKraftControllerEpoch,
  readMigrationBody,
  type MigrationBody,
} from './bodies/migration-body';
export { partitionStateBody, readPartitionStateBody, type PartitionStateBody } from './bodies/partition-state-body';
export {
  configBody,
  configChangeBody,
  featureBody,
  producerIdBlockBody,
  readConfigBody,
  readFeatureBody,
  readProducerIdBlockBody,
} from './bodies/settings-bodies';
export { aclBody, aclChangeBody, aclWord, readAclBody, type AclResource } from './bodies/acl-bodies';
export { readScramText, scramText } from './bodies/scram-text';
export { readTopicBody, topicBody, type PartitionAssignment } from './bodies/topic-body';
export { callTo } from './client/call-to';
export { ClientSession, type ClientCredentials, type SessionEnd } from './client/client-session';
export { parseConnectString, type ZookeeperAddress } from './client/connect-string';
export { readWriteOutcome } from './client/write-outcome';
export type { ZookeeperCall, ZookeeperResult } from './client/zookeeper-call';
export { CREATOR_ACL, maskedAclEntry, OPEN_ACL, READ_ONLY_ACL } from './protocol/acl';
export {
  fourLetterWord,
  NOT_SERVING,
  notWhitelisted,
  SUPPORTED_WORDS,
  whitelistedWords,
  type SupportedWord,
} from './protocol/four-letter-word';
export {
  encodeConnectResponse,
  EXPIRED,
  PASSWORD_BYTES,
  readConnectRequest,
  type ConnectRequest,
} from './protocol/handshake';
export { OPERATION_IDS, operationOf, type Operation } from './protocol/operation';
export { encodeReply, type ClientIdentity, type Reply, type StepResult } from './protocol/reply';
export type { MultiRequest, RequestOf, TransactionStep, WatchableRead, ZookeeperRequest } from './protocol/request';
export { readRequest, readRequestHeader, type RequestHeader } from './protocol/request-reader';
export {
  consText,
  mntrText,
  settingsText,
  srvrText,
  statText,
  type ServerRole,
  type ServerStatus,
} from './protocol/server-status';
export { ConnectionStatistics } from './protocol/connection-statistics';
export { dumpText } from './protocol/session-listing';
export { encodeWatchEvent, type WatchEvent } from './protocol/watch-event';
export { watchGroupsText, wchsText, type WatchGroups } from './protocol/watch-listing';
export type { ZookeeperError } from './protocol/zookeeper-error';
export type { ZnodeStat } from './protocol/znode-stat';
export { isKafkaChroot } from './projection/kafka-mount';
export { clientSessionId, loggedSessionId, readerSessionId, sessionIdText } from './sessions/session-id';
export { SessionLeases } from './sessions/session-leases';
export { negotiatedTimeoutMs, type Session, type SessionTimeouts } from './sessions/session';
export { ClientZnode } from './tree/client-znode';
export { isPathVisible, isStoredKafkaPath, mayRead, type ZnodeViewer } from './tree/znode-viewer';
export { ClientTree } from './tree/client-tree';
export { protectedDirectories, RestrictedTree } from './tree/restricted-tree';
export type { LogChange } from './tree/log-change';
export { znodeStat, type OnZnodeEvent, type ZnodeTree } from './tree/znode';
export { isZnodePath } from './tree/znode-path';
export { catchUpWatches } from './watches/missed-events';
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
export { createAccessCheck, normalizeAcl, SUPER_USER, type AccessCheck } from './writes/access';
export { decideWrites, DEFAULT_CHANGE_BYTES_MAX, sessionState } from './writes/decide-writes';
export { decideAttach, decideExpiry, decideZnodeExpiry } from './writes/decide-sessions';
