export { unknownGroup } from './classic-groups/describe-group';
export { failedJoin, failedSync } from './classic-groups/membership';
export {
  failedHeartbeat,
  type ConsumerHeartbeatRequest,
  type ConsumerHeartbeatResponse,
} from './consumer-groups/consumer-heartbeat';
export {
  describeConsumerGroup,
  missingConsumerGroup,
  type ConsumerGroupDescription,
  type DescribedConsumer,
} from './consumer-groups/describe-consumer-group';
export { GroupCoordinator } from './group-coordinator';
export type {
  AssignorName,
  ConsumerGroupTimes,
  GroupSettings,
  ShareGroupSettings,
  StreamsGroupTimes,
} from './group-settings';
export type {
  DeletedGroup,
  DescribedMember,
  GroupDescription,
  GroupState,
  ListedGroup,
  ListGroupsRequest,
  ListGroupsResponse,
} from './group-views';
export { listGroups } from './list-groups';
export type {
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from './membership-requests';
export type { Moment } from './moment';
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
  TopicOutcomes,
} from './offset-requests';
export { uniformCommitResponse as commitOutcome } from './offsets/commit-offsets';
export { fetchOffsets } from './offsets/fetch-offsets';
export type { GroupEvent, RequestedWrite, Respond } from './outbox';
export type { GroupType, NamedMember, RebalanceStep } from './rebalance-step';
export { describeShareGroup, missingShareGroup, type ShareGroupDescription } from './share-groups/describe-share-group';
export type { ShareHeartbeatRequest } from './share-groups/share-heartbeat';
export {
  missingStreamsGroup,
  type DescribedStreamsMember,
  type StreamsGroupDescription,
} from './streams-groups/describe-streams-group';
export {
  failedStreamsHeartbeat,
  type StreamsHeartbeatRequest,
  type StreamsHeartbeatResponse,
  type TaskOffsets,
} from './streams-groups/streams-heartbeat';
export type { StreamsStatusCode } from './streams-groups/streams-status';
export type { TopicsView } from './topics-view';
