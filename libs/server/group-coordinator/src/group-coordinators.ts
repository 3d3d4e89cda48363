import type { ProducerIdentity, TransactionEnd } from '@milena/coordinator';
import type { CoordinatorLocation } from '@milena/coordinator-runtime';
import type { Partitions } from '@milena/group-metadata';
import type {
  CommitOffsetsRequest,
  CommitOffsetsResponse,
  ConsumerGroupDescription,
  ConsumerHeartbeatRequest,
  ConsumerHeartbeatResponse,
  DeletedGroup,
  DeleteOffsetsRequest,
  DeleteOffsetsResponse,
  FetchOffsetsRequest,
  FetchOffsetsResponse,
  GroupDescription,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListGroupsRequest,
  ListGroupsResponse,
  ShareGroupDescription,
  ShareHeartbeatRequest,
  StreamsGroupDescription,
  StreamsHeartbeatRequest,
  StreamsHeartbeatResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from '@milena/groups';
import type { ErrorName, Result, TopicPartition, Uuid } from '@milena/model';
import type { TransactionMarker } from '@milena/replication';

/** A TxnOffsetCommit request. */
export type TransactionOffsetsRequest = CommitOffsetsRequest & { readonly transaction: ProducerIdentity };

/**
 * A broker's group coordinators, as API handlers use them: one per `__consumer_offsets` partition that it leads.
 *
 * Invalid client input never throws. If this broker cannot serve a request, the error is COORDINATOR_NOT_AVAILABLE (the
 * topic does not exist), NOT_COORDINATOR (another broker leads, or leadership was lost before the outcome was known) or
 * COORDINATOR_LOAD_IN_PROGRESS, which Heartbeat reports as NONE and SyncGroup as REBALANCE_IN_PROGRESS. A response that
 * reflects a change is sent only after the change is committed with acks=all.
 */
export interface GroupCoordinators {
  /** Returns a group's `__consumer_offsets` partition. Uses `offsets.topic.num.partitions` until the topic exists. */
  partitionFor(groupId: string): number;
  /**
   * Finds a group's coordinator, creating `__consumer_offsets` if needed. Fails with COORDINATOR_NOT_AVAILABLE until
   * the group's partition has a leader.
   */
  locate(groupId: string): Promise<Result<CoordinatorLocation>>;
  /** Handles ConsumerGroupHeartbeat (KIP-848). Resolves once the state in the response is committed. */
  consumerHeartbeat(request: ConsumerHeartbeatRequest): Promise<ConsumerHeartbeatResponse>;
  /** Handles ShareGroupHeartbeat (KIP-932). Resolves once the state in the response is committed. */
  shareHeartbeat(request: ShareHeartbeatRequest): Promise<ConsumerHeartbeatResponse>;
  describeShareGroup(groupId: string): Promise<ShareGroupDescription>;
  /** Records that the share state of these partitions is initialized, so that they can be assigned. */
  shareStatesInitialized(groupId: string, partitions: Partitions): Promise<ErrorName>;
  /** Records that the share state of these topics is deleted. */
  shareStatesDeleted(groupId: string, topicIds: ReadonlySet<Uuid>): Promise<ErrorName>;
  /** Handles StreamsGroupHeartbeat (KIP-1071). Resolves once the state in the response is committed. */
  streamsHeartbeat(request: StreamsHeartbeatRequest): Promise<StreamsHeartbeatResponse>;
  /** Handles JoinGroup. Resolves once the next generation has formed, which can take the longest rebalance timeout. */
  joinGroup(request: JoinGroupRequest): Promise<JoinGroupResponse>;
  /** Handles SyncGroup. Resolves once the leader's assignment is persisted. */
  syncGroup(request: SyncGroupRequest): Promise<SyncGroupResponse>;
  heartbeat(request: HeartbeatRequest): Promise<HeartbeatResponse>;
  leaveGroup(request: LeaveGroupRequest): Promise<LeaveGroupResponse>;
  commitOffsets(request: CommitOffsetsRequest): Promise<CommitOffsetsResponse>;
  /**
   * Handles TxnOffsetCommit. Unless the transaction is already open in the group's partition, `admit` first has the
   * transaction coordinator add or verify that partition.
   */
  commitTransactionOffsets(
    request: TransactionOffsetsRequest,
    admit: (partition: TopicPartition) => Promise<ErrorName>,
  ): Promise<CommitOffsetsResponse>;
  fetchOffsets(request: FetchOffsetsRequest): Promise<FetchOffsetsResponse>;
  describeGroup(groupId: string): Promise<GroupDescription>;
  /** Handles ConsumerGroupDescribe (KIP-848) for one group. */
  describeConsumerGroup(groupId: string): Promise<ConsumerGroupDescription>;
  /** Handles StreamsGroupDescribe (KIP-1071) for one group. */
  describeStreamsGroup(groupId: string): Promise<StreamsGroupDescription>;
  /** Lists the groups of all partitions that this broker leads. */
  listGroups(request: ListGroupsRequest): Promise<ListGroupsResponse>;
  /** Deletes groups. The results are in the order of `groupIds`. */
  deleteGroups(groupIds: readonly string[]): Promise<readonly DeletedGroup[]>;
  deleteOffsets(request: DeleteOffsetsRequest): Promise<DeleteOffsetsResponse>;
  /** Writes a transaction marker to a `__consumer_offsets` partition. Resolves once the marker is committed. */
  endTransaction(
    partition: number,
    end: Omit<TransactionEnd, 'type'> & TransactionMarker,
    timeoutMs: number,
  ): Promise<ErrorName>;
}
