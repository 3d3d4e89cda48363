export {
  NEW_GROUP,
  NEW_POSITION,
  ownerKey,
  stateOf,
  type ConsumerGroup,
  type ConsumerGroupState,
  type ConsumerMember,
  type GroupProtocol,
  type MemberPosition,
} from './consumer-groups/consumer-group';
export {
  eachPartition,
  hasSamePartitions,
  includesPartition,
  isWithin,
  NO_PARTITIONS,
  PartitionsEdit,
  type HeldPartitions,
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
export { forgettingOfShareGroup, replayShareGroup } from './share-groups/replay-share-group';
export {
  NEW_SHARE_GROUP,
  NEW_SHARE_POSITION,
  NO_STATE,
  type NamedPartitions,
  type ShareGroup,
  type ShareMember,
  type SharePosition,
  type StatePartitions,
} from './share-groups/share-group';
export { replayStreamsGroup } from './streams-groups/replay-streams-group';
export {
  NEW_STREAMS_GROUP,
  NEW_STREAMS_POSITION,
  streamsStateOf,
  taskKey,
  type Endpoint,
  type StreamsGroup,
  type StreamsGroupState,
  type StreamsMember,
  type StreamsPosition,
} from './streams-groups/streams-group';
export {
  areTasksWithin,
  eachTask,
  hasSameTasks,
  haveTaskInCommon,
  isNoTask,
  NO_TASKS,
  TasksEdit,
  tasksOf,
  type HeldTasks,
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
