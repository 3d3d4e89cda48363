export type { AfterFailure, IsrDecision, IsrProposal, ProposedMember } from './isr-state';
export { LeaderState, type LeaderOptions, type PartitionUpdate } from './leader-state';
export type { FollowerFetch } from './replica-progress';
export { followerHighWatermark, highWatermarkAfterTruncation } from './follower-high-watermark';
export {
  divergenceOf,
  outOfRangeAction,
  truncationOffset,
  type EpochHistory,
  type OutOfRangeAction,
} from './truncation';
export type {
  EpochEnd,
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
  TracedBatch,
} from './replica-fetch';
export type {
  ReplicaEpochEndResult,
  ReplicaEpochEndQuery,
  ReplicaEpochEndRequest,
  ReplicaEpochEndResponse,
} from './epoch-end-query';
export { LeaderEpochCache, type EpochEndOffset, type EpochEntry } from './leader-epoch-cache';
export type { EndedTransaction } from './open-transactions';
export { validateMarker, type TransactionMarker } from './validate-marker';
export { ProducerState, type ProducerBatch, type ProducerEntry, type ProducerVerdict } from './producer-state';
