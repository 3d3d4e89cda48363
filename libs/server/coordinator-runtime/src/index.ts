export type { Coordination } from './coordination';
export { CoordinatorPartitions } from './coordinator-partitions';
export { CoordinatorTopic, type CoordinatorLocation, type CoordinatorTopicOptions } from './coordinator-topic';
export { decodeEntries } from './decode-entries';
export { GroupConfigs } from './group-configs';
export { isAborted } from './record-chunk';
export { recordsOnly, ReplicatedCoordinator, type CoordinatorDependencies } from './replicated-coordinator';
