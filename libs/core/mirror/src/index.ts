export { compileSelector } from './compile-selector';
export { pairBatches, type BatchPair, type FetchedRange } from './verify/pair-batches';
export { PartitionComparison } from './verify/partition-comparison';
export { selectBatches, type BatchObstacle, type SelectedBatches } from './select-batches';
export { linkCoordinator } from './link-coordinator';
export { nextLinkState, nextTopicState, type MirrorAction } from './state-transitions';
