export type { Coordination, Coordinator } from './coordination';
export { CoordinatorLog, type CoordinatorLogOptions } from './coordinator-log';
export { CoordinatorPartitions } from './coordinator-partitions';
export { createCoordinatorState, recordsOnly } from './coordinator-state';
export { CoordinatorTopic, type CoordinatorLocation, type CoordinatorTopicOptions } from './coordinator-topic';
export { decodeEntries } from './decode-entries';
export { GroupConfigs } from './group-configs';
export type { LogPosition } from './log-position';
export { isAborted } from './record-chunk';
