export { compileSelector } from './compile-selector';
export { pairBatches, type BatchPair, type FetchedRange } from './verify/pair-batches';
export { PartitionComparison } from './verify/partition-comparison';
export { selectBatches, type BatchObstacle, type SelectedBatches } from './select-batches';
export { linkCoordinator } from './link-coordinator';
export { nextLinkState, nextTopicState, type MirrorAction } from './state-transitions';
export { MIRROR_PRODUCER_IDS_FROM } from './mirror-producer-ids';
export { readOnlyMirrorError } from './read-only-mirror-error';
