export { describeProducer } from './describe-producer';
export type { IsrDecision, IsrProposal } from './isr-state';
export { LeaderState } from './leader-state';
export { followerHighWatermark, highWatermarkAfterTruncation } from './follower-high-watermark';
export { divergenceOf, outOfRangeAction, truncationOffset, type EpochHistory } from './truncation';
export type {
  EpochEnd,
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
  StalledReplica,
  TracedBatch,
} from './replica-fetch';
export type { ReplicaEpochEndRequest, ReplicaEpochEndResponse } from './epoch-end-query';
export { LeaderEpochCache, type EpochEntry } from './leader-epoch-cache';
export { validateMarker, type TransactionMarker } from './validate-marker';
export {
  addSequence,
  ALL_EPOCHS_MIRRORED,
  firstSequence,
  MIRROR_COORDINATOR_EPOCH,
  ProducerState,
  type MirroredEpochs,
  type ProducerBatch,
  type ProducerEntry,
  type ProducerVerdict,
} from './producer-state';
export type { FollowerFetch } from './replica-progress';
export type { CurrentLeader } from './current-leader';
export type { DiskOperation, ReplicaEffect, ReplicaEvent, ReplicaFacts } from './replica-events';
export { initialReplicaState, nextReplicaState, type ReplicaRole, type ReplicaState } from './replica-role';
