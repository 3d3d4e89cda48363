import {
  CoordinatorPartitions,
  CoordinatorTopic,
  decodeEntries,
  type Coordination,
  type CoordinatorLocation,
  type CoordinatorTopicOptions,
} from '@milena/coordinator-runtime';
import { decodeCoordinatorRecord, GroupsImage, type Partitions } from '@milena/group-metadata';
import {
  commitOutcome,
  describeConsumerGroup,
  describeShareGroup,
  failedJoin,
  failedSync,
  listGroups,
  missingConsumerGroup,
  missingShareGroup,
  missingStreamsGroup,
  failedHeartbeat,
  failedStreamsHeartbeat,
  unknownGroup,
  type CommitOffsetsRequest,
  type CommitOffsetsResponse,
  type ConsumerGroupDescription,
  type ConsumerHeartbeatRequest,
  type ConsumerHeartbeatResponse,
  type DeletedGroup,
  type DeleteOffsetsRequest,
  type DeleteOffsetsResponse,
  type FetchOffsetsRequest,
  type FetchOffsetsResponse,
  type GroupDescription,
  type GroupSettings,
  type HeartbeatRequest,
  type HeartbeatResponse,
  type JoinGroupRequest,
  type JoinGroupResponse,
  type LeaveGroupRequest,
  type LeaveGroupResponse,
  type ListGroupsRequest,
  type ListGroupsResponse,
  type OffsetToCommit,
  type ShareGroupDescription,
  type ShareHeartbeatRequest,
  type StreamsGroupDescription,
  type StreamsHeartbeatRequest,
  type StreamsHeartbeatResponse,
  type SyncGroupRequest,
  type SyncGroupResponse,
} from '@milena/groups';
import { OFFSETS_TOPIC, type MetadataDelta } from '@milena/metadata';
import {
  failure,
  NO_EPOCH,
  success,
  type ErrorName,
  type ProducerIdentity,
  type Result,
  type TopicPartition,
  type TransactionEnd,
  type Uuid,
} from '@milena/model';
import {
  verifyWithCoordinator,
  type BrokerModule,
  type BrokerReplicas,
  type PartitionObserver,
} from '@milena/replica-manager';
import type { TransactionMarker } from '@milena/replication';
import { ActiveCoordinator, type GroupOperation, type CoordinatorParts } from './active-coordinator';
import { registerCoordinatorMetrics } from './coordinator-metrics';
import { GroupEnvironment } from './group-environment';
import { groupSettingsOf } from './group-settings-of';

/** A TxnOffsetCommit request. */
export type TransactionOffsetsRequest = CommitOffsetsRequest & { readonly transaction: ProducerIdentity };

/** The dependencies of a broker's group coordinators. */
export interface GroupCoordinatorsOptions extends CoordinatorTopicOptions {
  /** The broker's log directory. The coordinator store has its own subdirectory in it. */
  readonly logDirectoryPath: string;
  /** Resolved lazily, when this broker first leads a partition. */
  readonly replicas: () => Pick<BrokerReplicas, 'appendForBroker'>;
}

/**
 * A broker's group coordinators, as API handlers use them: one per `__consumer_offsets` partition that it leads.
 *
 * Invalid client input never throws. If this broker cannot serve a request, the error is NOT_COORDINATOR (the topic does
 * not exist, another broker leads, or leadership was lost before the outcome was known) or
 * COORDINATOR_LOAD_IN_PROGRESS, which Heartbeat reports as NONE and SyncGroup as REBALANCE_IN_PROGRESS. A response that
 * reflects a change is sent only after the change is committed with acks=all.
 */
export class GroupCoordinators implements BrokerModule {
  readonly closesAfterReplicas = true;
  readonly #topic: CoordinatorTopic;
  readonly #environment: GroupEnvironment;
  readonly #settings: GroupSettings;
  readonly #partitions: CoordinatorPartitions<GroupsImage, ActiveCoordinator>;

  constructor(options: GroupCoordinatorsOptions) {
    const { platform, config, replicas, logDirectoryPath } = options;
    this.#topic = new CoordinatorTopic(options, {
      name: OFFSETS_TOPIC,
      keys: 'offsets.topic',
      minIsrKey: 'min.insync.replicas',
      cleanupPolicy: 'compact',
      configs: [{ name: 'compression.type', value: 'producer' }],
    });
    const count = registerCoordinatorMetrics(platform.meter, {
      coordinators: () => this.#partitions.active(),
    });
    this.#settings = groupSettingsOf(config.server);
    this.#environment = new GroupEnvironment(config, options.image);
    const parts: CoordinatorParts = {
      platform,
      settings: this.#settings,
      environment: this.#environment,
      commitTimeoutMs: config.server.number('offsets.commit.timeout.ms'),
      append: (partition, leaderEpoch, batches) => replicas().appendForBroker(partition, { leaderEpoch, batches }),
      count,
    };
    const groups: Coordination<GroupsImage, ActiveCoordinator> = {
      platform,
      topic: OFFSETS_TOPIC,
      what: 'groups',
      emptyImage: GroupsImage.empty,
      replay: (image, entries) => image.replay(decodeEntries(entries, decodeCoordinatorRecord, platform.logger)),
      supersedingKey: undefined,
      createCoordinator: (partition, image) => new ActiveCoordinator(parts, partition, image),
    };
    this.#partitions = new CoordinatorPartitions(groups, `${logDirectoryPath}/.coordinator-state`);
  }

  get observer(): PartitionObserver {
    return this.#partitions;
  }

  start(): void {
    this.#partitions.start();
  }

  /** Applies a metadata delta, after the replicas have applied it. Deletes the offsets of deleted topics. */
  apply(delta: MetadataDelta): void {
    this.#partitions.deleteStrayState();
    this.#environment.apply(delta);
    const topics = [...delta.deletedTopics.values()];
    if (topics.length > 0) this.#partitions.whenLoaded((coordinator) => coordinator.topicsDeleted(topics));
  }

  /** Stops the coordinators. Resolves when the store is closed. */
  close(): Promise<void> {
    return this.#partitions.stop();
  }

  /** Returns a group's `__consumer_offsets` partition. Uses `offsets.topic.num.partitions` until the topic exists. */
  partitionFor(groupId: string): number {
    return this.#topic.partitionFor(groupId);
  }

  /**
   * Finds a group's coordinator, creating `__consumer_offsets` if needed. Fails with COORDINATOR_NOT_AVAILABLE until
   * the group's partition has a leader.
   */
  locate(groupId: string): Promise<Result<CoordinatorLocation>> {
    return this.#topic.locate(groupId);
  }

  /** Handles ConsumerGroupHeartbeat (KIP-848). Resolves once the state in the response is committed. */
  consumerHeartbeat(request: ConsumerHeartbeatRequest): Promise<ConsumerHeartbeatResponse> {
    return this.#route<ConsumerHeartbeatResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.consumerHeartbeat(request, now, respond),
      reject: (error) => failedHeartbeat({ error }),
    });
  }

  /** Handles ShareGroupHeartbeat (KIP-932). Resolves once the state in the response is committed. */
  shareHeartbeat(request: ShareHeartbeatRequest): Promise<ConsumerHeartbeatResponse> {
    return this.#route<ConsumerHeartbeatResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.shareHeartbeat(request, now, respond),
      reject: (error) => failedHeartbeat({ error }),
    });
  }

  /** Records that the share state of these partitions is initialized, so that they can be assigned. */
  shareStatesInitialized(groupId: string, partitions: Partitions): Promise<ErrorName> {
    return this.#route<ErrorName>(groupId, {
      execute: (groups, now, respond) => groups.shareStatesInitialized(groupId, partitions, now, respond),
      reject: (error) => error,
    });
  }

  /** Records that the share state of these topics is deleted. */
  shareStatesDeleted(groupId: string, topicIds: ReadonlySet<Uuid>): Promise<ErrorName> {
    return this.#route<ErrorName>(groupId, {
      execute: (groups, now, respond) => groups.shareStatesDeleted(groupId, topicIds, now, respond),
      reject: (error) => error,
    });
  }

  /** Handles StreamsGroupHeartbeat (KIP-1071). Resolves once the state in the response is committed. */
  streamsHeartbeat(request: StreamsHeartbeatRequest): Promise<StreamsHeartbeatResponse> {
    return this.#route<StreamsHeartbeatResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.streamsHeartbeat(request, now, respond),
      reject: (error) => failedStreamsHeartbeat({ error }),
    });
  }

  /** Handles JoinGroup. Resolves once the next generation has formed, which can take the longest rebalance timeout. */
  joinGroup(request: JoinGroupRequest): Promise<JoinGroupResponse> {
    const { groupId, memberId } = request;
    return this.#route<JoinGroupResponse>(groupId, {
      execute: (groups, now, respond) => groups.joinGroup(request, now, respond),
      reject: (error) => failedJoin(memberId, error),
    });
  }

  /** Handles SyncGroup. Resolves once the leader's assignment is persisted. */
  syncGroup(request: SyncGroupRequest): Promise<SyncGroupResponse> {
    return this.#route<SyncGroupResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.syncGroup(request, now, respond),
      // The rebalance in progress is lost. This error makes members rejoin without rediscovering the coordinator.
      reject: (error) => failedSync(unlessLoading(error, 'REBALANCE_IN_PROGRESS')),
    });
  }

  heartbeat(request: HeartbeatRequest): Promise<HeartbeatResponse> {
    return this.#route<HeartbeatResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.heartbeat(request, now, respond),
      // Safe, because every member gets a full session timeout once loading ends.
      reject: (error) => ({ error: unlessLoading(error, 'NONE') }),
    });
  }

  leaveGroup(request: LeaveGroupRequest): Promise<LeaveGroupResponse> {
    return this.#route<LeaveGroupResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.leaveGroup(request, now, respond),
      reject: (error) => ({ error, members: [] }),
    });
  }

  commitOffsets(request: CommitOffsetsRequest): Promise<CommitOffsetsResponse> {
    return this.#route<CommitOffsetsResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.commitOffsets(request, now, respond),
      reject: (error) => commitOutcome(request, error),
    });
  }

  /**
   * Commits offsets as Kafka's admin client does, and resolves to the first error: NON_EMPTY_GROUP if the group has
   * members. The offsets get no leader epoch, because a consumer would validate it against this cluster's log (KIP-320).
   */
  async commitWithoutMember(
    groupId: string,
    offsets: readonly { readonly topic: string; readonly partitions: readonly Omit<OffsetToCommit, 'leaderEpoch'>[] }[],
  ): Promise<ErrorName> {
    const topics = offsets.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((each) => ({ ...each, leaderEpoch: NO_EPOCH })),
    }));
    const response = await this.commitOffsets({ groupId, generationId: -1, memberId: '', topics });
    const outcomes = response.topics.flatMap(({ partitions }) => partitions);
    const error = outcomes.find((each) => each.error !== 'NONE')?.error ?? 'NONE';
    return error === 'UNKNOWN_MEMBER_ID' ? 'NON_EMPTY_GROUP' : error;
  }

  /**
   * Handles TxnOffsetCommit. Unless the transaction is already open in the group's partition, `admit` first has the
   * transaction coordinator add or verify that partition.
   */
  async commitTransactionOffsets(
    request: TransactionOffsetsRequest,
    admit: (partition: TopicPartition) => Promise<ErrorName>,
  ): Promise<CommitOffsetsResponse> {
    const { groupId, transaction } = request;
    const found = this.#coordinator(groupId);
    if (typeof found === 'string') return commitOutcome(request, found);
    const guard = found.guard(transaction);
    const place = { topic: OFFSETS_TOPIC, partition: this.partitionFor(groupId) };
    const error = guard.isOpen ? 'NONE' : await verifyWithCoordinator([guard], () => admit(place));
    if (error !== 'NONE') return commitOutcome(request, error);
    return guard.admits ? this.commitOffsets(request) : commitOutcome(request, 'INVALID_TXN_STATE');
  }

  fetchOffsets(request: FetchOffsetsRequest): Promise<FetchOffsetsResponse> {
    const found = this.#coordinator(request.groupId);
    if (typeof found === 'string') return Promise.resolve({ error: found, topics: [] });
    return found.fetchOffsets(request);
  }

  describeGroup(groupId: string): Promise<GroupDescription> {
    const found = this.#coordinator(groupId);
    if (typeof found === 'string') return Promise.resolve({ ...unknownGroup(groupId), error: found });
    return Promise.resolve(found.groups.describeGroup(groupId));
  }

  /** Returns the topics that a group of any type subscribes to. Fails with GROUP_ID_NOT_FOUND or a coordinator's error. */
  subscribedTopics(groupId: string): Result<Iterable<string>> {
    const found = this.#coordinator(groupId);
    if (typeof found === 'string') return failure(found, `the coordinator of group ${groupId} is not available`);
    const topics = found.groups.subscribedTopics(groupId);
    return topics === undefined ? failure('GROUP_ID_NOT_FOUND', `group ${groupId} does not exist`) : success(topics);
  }

  /** Handles ConsumerGroupDescribe (KIP-848) for one group. */
  describeConsumerGroup(groupId: string): Promise<ConsumerGroupDescription> {
    const found = this.#coordinator(groupId);
    if (typeof found === 'string') return Promise.resolve(missingConsumerGroup(groupId, found));
    return Promise.resolve(describeConsumerGroup(found.committed, groupId, this.#settings.consumerGroups.assignors));
  }

  describeShareGroup(groupId: string): Promise<ShareGroupDescription> {
    const found = this.#coordinator(groupId);
    if (typeof found === 'string') return Promise.resolve(missingShareGroup(groupId, found));
    return Promise.resolve(describeShareGroup(found.committed, groupId));
  }

  /** Handles StreamsGroupDescribe (KIP-1071) for one group. */
  describeStreamsGroup(groupId: string): Promise<StreamsGroupDescription> {
    const found = this.#coordinator(groupId);
    if (typeof found === 'string') return Promise.resolve(missingStreamsGroup(groupId, found));
    return Promise.resolve(found.groups.describeStreamsGroup(groupId, found.committed));
  }

  /** Lists the groups of all partitions that this broker leads. */
  listGroups(request: ListGroupsRequest): Promise<ListGroupsResponse> {
    const groups = [...this.#partitions.active()]
      .flatMap((coordinator) => listGroups(coordinator.groups.groups, coordinator.committed, request))
      .sort((left, right) => (left.groupId < right.groupId ? -1 : 1));
    return Promise.resolve({ error: this.#partitions.isLoading ? 'COORDINATOR_LOAD_IN_PROGRESS' : 'NONE', groups });
  }

  /**
   * Returns the committed groups of a partition; undefined unless this broker leads it and has loaded it. `position` is
   * the offset after the coordinator's last committed write, or 0 before its first.
   */
  committedGroups(partition: number): { readonly groups: GroupsImage; readonly position: number } | undefined {
    const found = this.#partitions.coordinator(partition);
    if (typeof found === 'string') return undefined;
    return { groups: found.committed, position: found.committedUpTo?.nextOffset ?? 0 };
  }

  /**
   * Returns the groups of a partition with the writes in flight; undefined unless this broker leads it and has loaded
   * it. A commit that the caller makes without awaiting anything is appended right after these writes.
   */
  latestGroups(partition: number): GroupsImage | undefined {
    const found = this.#partitions.coordinator(partition);
    return typeof found === 'string' ? undefined : found.latest;
  }

  /** Resolves when the writes in flight to a partition are committed, so that `committedGroups` shows them. */
  async awaitWrites(partition: number): Promise<ErrorName> {
    const found = this.#partitions.coordinator(partition);
    return typeof found === 'string'
      ? found
      : (await found.fetchOffsets({ groupId: '', topics: [], requireStable: true })).error;
  }

  /** Deletes groups. The results are in the order of `groupIds`. */
  deleteGroups(groupIds: readonly string[]): Promise<readonly DeletedGroup[]> {
    return Promise.all(
      groupIds.map((groupId) =>
        this.#route<DeletedGroup>(groupId, {
          execute: (groups, now, respond) => groups.deleteGroup(groupId, now, respond),
          reject: (error) => ({ groupId, error }),
        }),
      ),
    );
  }

  deleteOffsets(request: DeleteOffsetsRequest): Promise<DeleteOffsetsResponse> {
    return this.#route<DeleteOffsetsResponse>(request.groupId, {
      execute: (groups, now, respond) => groups.deleteOffsets(request, now, respond),
      reject: (error) => ({ error, topics: [] }),
    });
  }

  /** Writes a transaction marker to a `__consumer_offsets` partition. Resolves once the marker is committed. */
  endTransaction(
    partition: number,
    end: Omit<TransactionEnd, 'type'> & TransactionMarker,
    timeoutMs: number,
  ): Promise<ErrorName> {
    const found = this.#partitions.coordinator(partition);
    return typeof found === 'string' ? Promise.resolve(found) : found.endTransaction(end, timeoutMs);
  }

  #route<Response>(
    groupId: string,
    {
      execute,
      reject,
    }: { readonly execute: GroupOperation<Response>; readonly reject: (error: ErrorName) => Response },
  ): Promise<Response> {
    const found = this.#coordinator(groupId);
    return typeof found === 'string' ? Promise.resolve(reject(found)) : found.execute(execute);
  }

  #coordinator(groupId: string): ActiveCoordinator | ErrorName {
    if (!this.#topic.exists) return 'NOT_COORDINATOR';
    return this.#partitions.coordinator(this.partitionFor(groupId));
  }
}

/** Replaces COORDINATOR_LOAD_IN_PROGRESS for requests whose clients do not expect that error. */
function unlessLoading(error: ErrorName, whileLoading: ErrorName): ErrorName {
  return error === 'COORDINATOR_LOAD_IN_PROGRESS' ? whileLoading : error;
}
