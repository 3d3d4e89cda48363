export { describeProducer } from './describe-producer';
export type { IsrDecision, IsrProposal } from './isr-state';
export { LeaderState } from './leader-state';
export { followerHighWatermark, highWatermarkAfterTruncation } from './follower-high-watermark';
export { divergenceOf, outOfRangeAction, truncationOffset } from './truncation';
export type {
  EpochEnd,
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
  TracedBatch,
} from './replica-fetch';
export type { ReplicaEpochEndRequest, ReplicaEpochEndResponse } from './epoch-end-query';
export { LeaderEpochCache, type EpochEntry } from './leader-epoch-cache';
export { validateMarker, type TransactionMarker } from './validate-marker';
export {
  firstSequence,
  ProducerState,
  type ProducerBatch,
  type ProducerEntry,
  type ProducerVerdict,
} from './producer-state';
export type { FollowerFetch } from './replica-progress';
