export type { AfterFailure, IsrDecision, IsrProposal, ProposedMember } from './in-sync-set';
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
} from './replica-fetch';
export type {
  ReplicaEpochEndAnswer,
  ReplicaEpochEndQuery,
  ReplicaEpochEndRequest,
  ReplicaEpochEndResponse,
} from './epoch-end-query';
export { LeaderEpochCache, type EpochEndOffset, type EpochEntry } from './leader-epoch-cache';
export type { EndedTransaction } from './open-transactions';
export { refuseMarker, type OfferedMarker } from './refuse-marker';
export { ProducerState, type ProducerBatch, type ProducerEntry, type ProducerVerdict } from './producer-state';
