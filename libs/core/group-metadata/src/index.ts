export {
  NEW_GROUP,
  INITIAL_ASSIGNMENT,
  ownerKey,
  stateOf,
  type ConsumerGroup,
  type ConsumerGroupState,
  type ConsumerMember,
  type GroupProtocol,
  type CurrentAssignment,
} from './consumer-groups/consumer-group';
export {
  eachPartition,
  hasSamePartitions,
  includesPartition,
  isPartitionSubset,
  NO_PARTITIONS,
  PartitionsBuilder,
  type OwnedPartitions,
  type Partitions,
} from './consumer-groups/partitions';
export { replayConsumerGroup } from './consumer-groups/replay-consumer-group';
export { GroupsImage, type GroupImage } from './image/groups-image';
export type { ConsumerGroupChange } from './records/consumer-group-record';
export type { CommittedOffset, CoordinatorRecord, PersistedGroup, PersistedMember } from './records/coordinator-record';
export { decodeCoordinatorRecord, encodeCoordinatorRecord } from './records/coordinator-record-codec';
export type { ShareGroupChange, ShareGroupRecord } from './records/share-group-record';
export { isStreamsGroupRecord, type StreamsGroupChange, type StreamsGroupRecord } from './records/streams-group-record';
export { decodeTasks, encodeTasks } from './records/task-values';
export { shareGroupTombstones, replayShareGroup } from './share-groups/replay-share-group';
export {
  NEW_SHARE_GROUP,
  INITIAL_SHARE_ASSIGNMENT,
  NO_STATE,
  type NamedPartitions,
  type ShareGroup,
  type ShareMember,
  type ShareCurrentAssignment,
  type StatePartitions,
} from './share-groups/share-group';
export { replayStreamsGroup } from './streams-groups/replay-streams-group';
export {
  NEW_STREAMS_GROUP,
  INITIAL_STREAMS_ASSIGNMENT,
  streamsStateOf,
  taskKey,
  type StreamsGroup,
  type StreamsGroupState,
  type StreamsMember,
  type StreamsCurrentAssignment,
} from './streams-groups/streams-group';
export {
  areTasksWithin,
  eachTask,
  hasSameTasks,
  haveTaskInCommon,
  hasNoTasks,
  NO_TASKS,
  TasksBuilder,
  tasksOf,
  type OwnedTasks,
  type TaskRole,
  type Tasks,
} from './streams-groups/tasks';
export {
  internalTopicsOf,
  sourcesOf,
  type CopartitionGroup,
  type InternalTopic,
  type KeyValue,
  type Subtopology,
  type Topology,
} from './streams-groups/topology';
export { encodePartitions } from './records/member-values';
