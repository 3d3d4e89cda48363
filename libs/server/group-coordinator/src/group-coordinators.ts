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
import type { OfferedMarker } from '@milena/replication';

/** Offsets that are committed in a transaction. */
export type TransactionOffsetsRequest = CommitOffsetsRequest & { readonly transaction: ProducerIdentity };

/**
 * The group coordinators of a broker as API handlers see them: one per partition of `__consumer_offsets` led here. Nothing
 * is thrown for what a client sent. Where this broker cannot answer, the error is COORDINATOR_NOT_AVAILABLE (no such
 * partition), NOT_COORDINATOR (another broker leads it, or it was lost before the answer was certain) or
 * COORDINATOR_LOAD_IN_PROGRESS, of which heartbeats (NONE) and syncs (REBALANCE_IN_PROGRESS) hear nothing. Answers that
 * tell of a change leave only after it is committed with acks=all.
 */
export interface GroupCoordinators {
  /** Partition of `__consumer_offsets` that holds the group; by `offsets.topic.num.partitions` while the topic does not exist. */
  partitionFor(groupId: string): number;
  /**
   * Who coordinates the group. Has the controller create `__consumer_offsets` when it does not exist yet, and fails with
   * COORDINATOR_NOT_AVAILABLE until its partition has a leader.
   */
  locate(groupId: string): Promise<Result<CoordinatorLocation>>;
  /** A member of the KIP-848 protocol joins, is alive or leaves; answers once what it is told is committed. */
  consumerHeartbeat(request: ConsumerHeartbeatRequest): Promise<ConsumerHeartbeatResponse>;
  /** A member of a share group joins, is alive or leaves; likewise. */
  shareHeartbeat(request: ShareHeartbeatRequest): Promise<ConsumerHeartbeatResponse>;
  describeShareGroup(groupId: string): Promise<ShareGroupDescription>;
  /** The share coordinator keeps what becomes of the records of these partitions: the group may read them. */
  shareStatesKept(groupId: string, partitions: Partitions): Promise<ErrorName>;
  /** The share coordinator has forgotten what it kept of these topics. */
  shareTopicsForgotten(groupId: string, topicIds: ReadonlySet<Uuid>): Promise<ErrorName>;
  /** The same of a member of a Kafka Streams application (KIP-1071). */
  streamsHeartbeat(request: StreamsHeartbeatRequest): Promise<StreamsHeartbeatResponse>;
  /** Answers once the group's next generation has formed, which may take as long as the longest rebalance timeout. */
  joinGroup(request: JoinGroupRequest): Promise<JoinGroupResponse>;
  /** Answers once the leader has brought the assignments. */
  syncGroup(request: SyncGroupRequest): Promise<SyncGroupResponse>;
  heartbeat(request: HeartbeatRequest): Promise<HeartbeatResponse>;
  leaveGroup(request: LeaveGroupRequest): Promise<LeaveGroupResponse>;
  commitOffsets(request: CommitOffsetsRequest): Promise<CommitOffsetsResponse>;
  /**
   * Keeps offsets that count once a transaction is committed. Unless the transaction has offsets in the same partition already,
   * `admit` has its coordinator agree first.
   */
  commitTransactionOffsets(
    request: TransactionOffsetsRequest,
    admit: (partition: TopicPartition) => Promise<ErrorName>,
  ): Promise<CommitOffsetsResponse>;
  fetchOffsets(request: FetchOffsetsRequest): Promise<FetchOffsetsResponse>;
  describeGroup(groupId: string): Promise<GroupDescription>;
  /** A group of the KIP-848 protocol. */
  describeConsumerGroup(groupId: string): Promise<ConsumerGroupDescription>;
  /** A group of Kafka Streams. */
  describeStreamsGroup(groupId: string): Promise<StreamsGroupDescription>;
  /** Groups of all partitions led here. */
  listGroups(request: ListGroupsRequest): Promise<ListGroupsResponse>;
  /** Outcomes in the order of `groupIds`. */
  deleteGroups(groupIds: readonly string[]): Promise<readonly DeletedGroup[]>;
  deleteOffsets(request: DeleteOffsetsRequest): Promise<DeleteOffsetsResponse>;
  /** Ends a transaction in a partition of `__consumer_offsets`; answers once its marker is committed. */
  endTransaction(
    partition: number,
    end: Omit<TransactionEnd, 'type'> & OfferedMarker,
    timeoutMs: number,
  ): Promise<ErrorName>;
}
