export type {
  HeartbeatRequest,
  HeartbeatResponse,
  JoinedMember,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  LeavingMember,
  LeftMember,
  MemberAssignment,
  SyncGroupRequest,
  SyncGroupResponse,
} from './membership-requests';
export type { GroupProtocol } from './consumer-groups/consumer-group';
export type {
  CommitOffsetsRequest,
  CommitOffsetsResponse,
  DeleteOffsetsRequest,
  DeleteOffsetsResponse,
  FetchedOffset,
  FetchedOffsets,
  FetchOffsetsRequest,
  FetchOffsetsResponse,
  OffsetsToCommit,
  OffsetToCommit,
  PartitionOutcome,
  TopicOutcomes,
} from './offset-requests';
export type { TopicPartitions } from './topic-partitions';
export type {
  DeletedGroup,
  DescribedMember,
  GroupDescription,
  GroupState,
  ListedGroup,
  ListGroupsRequest,
  ListGroupsResponse,
} from './group-views';
export type { ConsumerGroupState } from './consumer-groups/consumer-group';
export type { ConsumerHeartbeatRequest, ConsumerHeartbeatResponse } from './consumer-groups/consumer-heartbeat';
export { refusedHeartbeat } from './consumer-groups/consumer-heartbeat';
export type { Partitions } from './consumer-groups/partitions';
export {
  describeConsumerGroup,
  missingConsumerGroup,
  type ConsumerGroupDescription,
  type DescribedConsumer,
} from './consumer-groups/describe-consumer-group';
export {
  missingStreamsGroup,
  type DescribedStreamsMember,
  type StreamsGroupDescription,
} from './streams-groups/describe-streams-group';
export {
  refusedStreamsHeartbeat,
  type StreamsHeartbeatRequest,
  type StreamsHeartbeatResponse,
  type TaskOffsets,
} from './streams-groups/streams-heartbeat';
export type { StreamsStatusCode } from './streams-groups/streams-status';
export type { Tasks } from './streams-groups/tasks';
export type { InternalTopic, KeyValue } from './streams-groups/topology';
export { groupPartition } from './group-partition';
export type { CommittedOffset, CoordinatorRecord, PersistedGroup } from './records/coordinator-record';
export type { KeyedBytes, LogEntry, TransactionEnd } from './log-entry';
export { decodeTasks, encodeTasks } from './records/task-values';
export { decodeCoordinatorRecord, encodeCoordinatorRecord } from './records/coordinator-record-codec';
export { GroupsImage, type GroupImage } from './image/groups-image';
export type { Moment } from './moment';
export type {
  AssignorName,
  ConsumerGroupSettings,
  ConsumerGroupTimes,
  GroupSettings,
  ShareGroupSettings,
  StreamsGroupSettings,
  StreamsGroupTimes,
} from './group-settings';
export {
  describeShareGroup,
  missingShareGroup,
  type DescribedSharer,
  type ShareGroupDescription,
} from './share-groups/describe-share-group';
export type { NamedPartitions } from './share-groups/share-group';
export type { ShareHeartbeatRequest } from './share-groups/share-heartbeat';
export type { AcquiredRange, ReadBatch } from './share-partitions/acquire-records';
export {
  acknowledgementsOf,
  type Acknowledgement,
  type AcknowledgementBatch,
} from './share-partitions/acknowledgement';
export { SharePartition, type GivenUpRecords, type SharePartitionLimits } from './share-partitions/share-partition';
export {
  shareKey,
  type SharePartitionKey,
  type ShareProgress,
  type ShareState,
  type StateBatch,
} from './share-state/share-state';
export {
  deleteShareState,
  initializeShareState,
  readShareState,
  shareStateTombstones,
  snapshotsOf,
  writeShareState,
  type ShareStateDecision,
  type ShareStateInitialization,
  type ShareStateMoment,
  type ShareStateWrite,
} from './share-state/share-state-decisions';
export type { ShareStateRecord } from './share-state/share-state-record';
export { decodeShareStateRecord, encodeShareStateRecord } from './share-state/share-state-record-codec';
export { stateBatchesFromWire, stateBatchesToWire, type WireStateBatch } from './share-state/state-batches-wire';
export { ShareStatesImage } from './share-state/share-states-image';
export type { KnownTopic, TopicsView } from './topics-view';
export type { CoordinatorOutputs, GroupEvent, RequestedWrite, Respond } from './outbox';
export { GroupCoordinator, type GroupCoordinatorOptions } from './group-coordinator';
export { fetchOffsets } from './offsets/fetch-offsets';
export { committed as commitOutcome } from './offsets/commit-offsets';
export { listGroups } from './list-groups';
export { unknownGroup } from './classic-groups/describe-group';
export { failedJoin, failedSync } from './classic-groups/membership';
export type { ProducerIdentity } from './producer-identity';
export type {
  Transaction,
  TransactionDecision,
  TransactionMoment,
  TransactionRecord,
  TransactionStatus,
} from './transactions/transaction';
export { NEEDS_PRODUCER_ID } from './transactions/transaction';
export { TransactionsImage } from './transactions/transactions-image';
export { decodeTransactionRecord, encodeTransactionRecord } from './transactions/transaction-record-codec';
export { initProducerId, type InitProducerRequest, type InitProducerResponse } from './transactions/init-producer-id';
export { addPartitions, verifyPartitions, type TransactionPartitions } from './transactions/add-partitions';
export {
  completeTransaction,
  endTransaction,
  type EndTransactionRequest,
  type EndTransactionResponse,
} from './transactions/end-transaction';
export { abortTimedOut, forgetUnused } from './transactions/expiry';
export { groupWriteError } from './write-errors';
