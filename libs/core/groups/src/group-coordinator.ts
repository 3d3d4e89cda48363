import { sourcesOf, type GroupsImage, type Partitions } from '@milena/group-metadata';
import { groupWriteError, type ErrorName } from '@milena/model';
import type { Logger } from '@milena/platform';
import { namesProtocol, type ClassicGroup } from './classic-groups/classic-group';
import { describeGroup, unknownGroup } from './classic-groups/describe-group';
import { Groups, GROUPS_MAX } from './classic-groups/groups';
import { heartbeat } from './classic-groups/heartbeat';
import { joinGroup } from './classic-groups/join-group';
import { leaveGroup, leaveMissingGroup } from './classic-groups/leave-group';
import { completeJoinRequest, completeSyncRequest, failedJoin, failedSync } from './classic-groups/membership';
import { syncGroup } from './classic-groups/sync-group';
import { ClassicRequests } from './consumer-groups/classic/classic-requests';
import { ConsumerGroups } from './consumer-groups/consumer-groups';
import type { ConsumerHeartbeatRequest, ConsumerHeartbeatResponse } from './consumer-groups/consumer-heartbeat';
import type { GroupEdit } from './consumer-groups/group-edit';
import { subscribedNames } from './consumer-groups/subscriptions';
import { Deadline, Deadlines } from './deadlines';
import type { GroupContext } from './group-context';
import type { ConsumerGroupTimes, GroupSettings, ShareGroupSettings, StreamsGroupTimes } from './group-settings';
import type { DeletedGroup, GroupDescription } from './group-views';
import type {
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from './membership-requests';
import type { Moment } from './moment';
import type {
  CommitOffsetsRequest,
  CommitOffsetsResponse,
  DeleteOffsetsRequest,
  DeleteOffsetsResponse,
} from './offset-requests';
import { expireOffsets, deleteOffsetsOfTopics } from './offsets/cleanup';
import { commitOffsets, uniformCommitResponse, writeOffsets } from './offsets/commit-offsets';
import { deleteGroup, deleteModernGroup } from './offsets/delete-group';
import { deleteOffsets, deletionError } from './offsets/delete-offsets';
import { groupMembership } from './offsets/group-membership';
import { validateOffsetCommit } from './offsets/validate-offset-commit';
import { Outbox, type CoordinatorOutputs, type Respond } from './outbox';
import { ShareGroups } from './share-groups/share-groups';
import type { ShareHeartbeatRequest } from './share-groups/share-heartbeat';
import type { StreamsGroupDescription } from './streams-groups/describe-streams-group';
import { streamsInputTopics } from './streams-groups/offset-checks';
import { StreamsGroups } from './streams-groups/streams-groups';
import type { StreamsHeartbeatRequest, StreamsHeartbeatResponse } from './streams-groups/streams-heartbeat';
import type { TopicsView } from './topics-view';

/** Delay between passes of a cleanup that does not fit into one pass. */
const NEXT_PASS_MS = 1_000;
/** Maximum number of deleted topics remembered for the next cleanup pass. */
const DELETED_TOPICS_MAX = 10_000;

export interface GroupCoordinatorOptions {
  readonly settings: GroupSettings;
  /** Returns the current timing configuration of a consumer group (KIP-848). */
  readonly consumerTimes: (groupId: string) => ConsumerGroupTimes;
  readonly shareSettings: (groupId: string) => ShareGroupSettings;
  /** Returns the current configuration of a streams group. */
  readonly streamsTimes: (groupId: string) => StreamsGroupTimes;
  /** Returns this broker's current view of the cluster's topics. */
  readonly topics: () => TopicsView;
  readonly logger: Logger;
  readonly outputs: CoordinatorOutputs;
  /** Returns the latest group state, including all writes that have not failed. Called again for every decision. */
  readonly image: () => GroupsImage;
  /** Generates a unique member id with the given prefix. */
  readonly newMemberId: (prefix: string) => string;
}

/**
 * The group coordinator for one `__consumer_offsets` partition, active while this broker leads it.
 *
 * It is a synchronous state machine. Each input carries the time, and may complete earlier requests, issue writes and
 * move the next deadline, at which `advance` must be called. A response that reflects a change waits for its write.
 * Pending requests and timeouts are transient; the persisted state is enough for the next coordinator to continue
 * without a rebalance.
 */
export class GroupCoordinator {
  readonly #context: GroupContext;
  readonly #groups: Groups;
  readonly #consumerGroups: ConsumerGroups;
  readonly #classicRequests: ClassicRequests;
  readonly #shareGroups: ShareGroups;
  readonly #streamsGroups: StreamsGroups;
  readonly #deadlines = new Deadlines();
  readonly #outbox: Outbox;
  readonly #expiry = new Deadline(() => this.#expire());
  readonly #topicCleanup = new Deadline(() => this.#cleanUpDeletedTopics());
  #now: Moment = { monotonicMs: 0, wallMs: 0 };

  constructor(options: GroupCoordinatorOptions) {
    const { outputs, ...given } = options;
    this.#outbox = new Outbox(outputs, (now, run) => this.#step(now, run));
    this.#context = {
      ...given,
      now: () => this.#now,
      deadlines: this.#deadlines,
      outbox: this.#outbox,
      deletedTopics: new Map(),
    };
    this.#groups = new Groups(this.#context);
    this.#consumerGroups = new ConsumerGroups(this.#context, this.#groups);
    this.#classicRequests = new ClassicRequests(this.#context, this.#consumerGroups);
    this.#shareGroups = new ShareGroups(this.#context, this.#groups);
    this.#streamsGroups = new StreamsGroups(this.#context, this.#groups);
  }

  /** The monotonic time at which `advance` must be called; undefined if never. Calling it earlier does nothing. */
  get nextDeadlineMs(): number | undefined {
    return this.#deadlines.nextMs;
  }

  /** The classic groups that have or had members. */
  get groups(): Iterable<ClassicGroup> {
    return this.#groups.known();
  }

  /** Starts the coordinator: loads the persisted groups and schedules offset expiration. */
  load(now: Moment): void {
    this.#step(now, () => {
      this.#groups.load();
      this.#consumerGroups.load();
      this.#shareGroups.load();
      this.#streamsGroups.load();
      this.#deadlines.set(this.#expiry, now.monotonicMs + this.#context.settings.retentionCheckMs);
    });
  }

  /** Fires the deadlines that are due. */
  advance(now: Moment): void {
    this.#step(now, () => this.#deadlines.run(now.monotonicMs));
  }

  /** Stops the coordinator: fails pending JoinGroup and SyncGroup requests with NOT_COORDINATOR. */
  close(now: Moment): void {
    this.#step(now, () => {
      for (const group of this.#groups.known()) {
        for (const member of group.members.values()) {
          completeJoinRequest(this.#context, member, failedJoin(member.memberId, 'NOT_COORDINATOR'));
          completeSyncRequest(this.#context, member, failedSync('NOT_COORDINATOR'));
        }
      }
    });
  }

  /** Handles ConsumerGroupHeartbeat (KIP-848). */
  consumerHeartbeat(request: ConsumerHeartbeatRequest, now: Moment, respond: Respond<ConsumerHeartbeatResponse>): void {
    this.#step(now, () => this.#consumerGroups.heartbeat(request, respond));
  }

  /** Handles ShareGroupHeartbeat (KIP-932). */
  shareHeartbeat(request: ShareHeartbeatRequest, now: Moment, respond: Respond<ConsumerHeartbeatResponse>): void {
    this.#step(now, () => this.#shareGroups.heartbeat(request, respond));
  }

  /** Records that the share coordinator has initialized the group's share state for these partitions. */
  shareStatesInitialized(groupId: string, partitions: Partitions, now: Moment, respond: Respond<ErrorName>): void {
    this.#step(now, () => this.#shareGroups.onStatesInitialized(groupId, partitions, respond));
  }

  /** Records that the share coordinator has deleted the group's share state for these topics. */
  shareStatesDeleted(groupId: string, topicIds: ReadonlySet<string>, now: Moment, respond: Respond<ErrorName>): void {
    this.#step(now, () => this.#shareGroups.onStatesDeleted(groupId, topicIds, respond));
  }

  /** Handles StreamsGroupHeartbeat (KIP-1071). */
  streamsHeartbeat(request: StreamsHeartbeatRequest, now: Moment, respond: Respond<StreamsHeartbeatResponse>): void {
    this.#step(now, () => this.#streamsGroups.heartbeat(request, respond));
  }

  joinGroup(request: JoinGroupRequest, now: Moment, respond: Respond<JoinGroupResponse>): void {
    const { groupId, memberId, sessionTimeoutMs } = request;
    const { sessionTimeoutMinMs, sessionTimeoutMaxMs } = this.#context.settings;
    this.#step(now, () => {
      const reject = (error: ErrorName): void => this.#outbox.addResponse(respond, failedJoin(memberId, error));
      if (groupId === '') return reject('INVALID_GROUP_ID');
      if (sessionTimeoutMs < sessionTimeoutMinMs || sessionTimeoutMs > sessionTimeoutMaxMs) {
        return reject('INVALID_SESSION_TIMEOUT');
      }
      if (this.#shareGroups.find(groupId) !== undefined) return reject('INCONSISTENT_GROUP_PROTOCOL');
      const consumers = this.#consumerGroups.edit(groupId);
      if (consumers?.group.members.isEmpty() === false)
        return this.#classicRequests.joinGroup(consumers, request, respond);
      const streams = this.#streamsGroups.find(groupId);
      if (streams?.members.isEmpty() === false) return reject('INCONSISTENT_GROUP_PROTOCOL');
      const found = this.#groups.find(groupId);
      if (found === undefined && memberId !== '') return reject('UNKNOWN_MEMBER_ID');
      if (found === undefined && this.#groups.size >= GROUPS_MAX) return reject('COORDINATOR_NOT_AVAILABLE');
      if (found === undefined && !namesProtocol(request)) return reject('INCONSISTENT_GROUP_PROTOCOL');
      // An empty group of another type makes way only now, so that a rejected request leaves it in place.
      if (consumers !== undefined) this.#consumerGroups.deleteEmptyGroup(consumers);
      if (streams !== undefined) this.#streamsGroups.removeEmptyGroup(groupId, streams);
      const group = found ?? this.#groups.create(groupId);
      joinGroup(this.#context, group, request, respond);
      this.#groups.releaseIfVacant(group);
    });
  }

  syncGroup(request: SyncGroupRequest, now: Moment, respond: Respond<SyncGroupResponse>): void {
    this.#inGroup(request, now, {
      consumers: (group) => this.#classicRequests.syncGroup(group, request, respond),
      missing: (error) => this.#outbox.addResponse(respond, failedSync(error)),
      found: (group) => syncGroup(this.#context, group, request, respond),
    });
  }

  heartbeat(request: HeartbeatRequest, now: Moment, respond: Respond<HeartbeatResponse>): void {
    this.#inGroup(request, now, {
      consumers: (group) => this.#classicRequests.heartbeat(group, request, respond),
      missing: (error) => this.#outbox.addResponse(respond, { error }),
      found: (group) => {
        const error = heartbeat(this.#context, group, request);
        if (error !== 'NONE' && error !== 'REBALANCE_IN_PROGRESS') return this.#outbox.addResponse(respond, { error });
        this.#respondWhenCommitted('classic heartbeat', respond, { error });
      },
    });
  }

  leaveGroup(request: LeaveGroupRequest, now: Moment, respond: Respond<LeaveGroupResponse>): void {
    this.#inGroup(request, now, {
      consumers: (group) => this.#classicRequests.leaveGroup(group, request, respond),
      missing: (error) => this.#outbox.addResponse(respond, leaveMissingGroup(request, error)),
      found: (group) => this.#respondWhenCommitted('classic leave', respond, leaveGroup(this.#context, group, request)),
    });
  }

  commitOffsets(request: CommitOffsetsRequest, now: Moment, respond: Respond<CommitOffsetsResponse>): void {
    const { groupId, generationId } = request;
    this.#step(now, () => {
      // OffsetCommit accepts the empty group id, because it was the default of old consumers.
      if (groupId === '' && request.transaction !== undefined) {
        return this.#outbox.addResponse(respond, uniformCommitResponse(request, 'INVALID_GROUP_ID'));
      }
      const membership = groupMembership(this.#context.image().group(groupId), this.#context.topics());
      if (membership !== undefined) {
        return writeOffsets(this.#context, request, respond, validateOffsetCommit(membership, request));
      }
      const found = this.#groups.find(groupId);
      const isShared = this.#shareGroups.find(groupId) !== undefined;
      if (isShared || (found === undefined && generationId >= 0)) {
        return this.#outbox.addResponse(respond, uniformCommitResponse(request, 'GROUP_ID_NOT_FOUND'));
      }
      const group = found ?? this.#groups.create(groupId);
      commitOffsets(this.#context, group, request, respond);
      this.#groups.releaseIfVacant(group);
    });
  }

  deleteOffsets(request: DeleteOffsetsRequest, now: Moment, respond: Respond<DeleteOffsetsResponse>): void {
    this.#step(now, () => {
      if (request.groupId === '') return this.#outbox.addResponse(respond, { error: 'INVALID_GROUP_ID', topics: [] });
      const consumers = this.#consumerGroups.find(request.groupId);
      if (consumers !== undefined) {
        const read = subscribedNames(consumers);
        return deleteOffsets(this.#context, (topic) => read.has(topic), request, respond);
      }
      const streams = this.#streamsGroups.find(request.groupId);
      if (streams !== undefined) {
        const read = streamsInputTopics(streams);
        return deleteOffsets(this.#context, (topic) => read.has(topic), request, respond);
      }
      const group = this.#groups.find(request.groupId);
      const error = group === undefined ? 'GROUP_ID_NOT_FOUND' : deletionError(group);
      if (group === undefined || error !== undefined) {
        return this.#outbox.addResponse(respond, { error: error ?? 'GROUP_ID_NOT_FOUND', topics: [] });
      }
      deleteOffsets(this.#context, (topic) => group.isSubscribedTo(topic), request, respond);
      this.#groups.releaseIfVacant(group);
    });
  }

  deleteGroup(groupId: string, now: Moment, respond: Respond<DeletedGroup>): void {
    this.#step(now, () => {
      const persisted = this.#context.image().group(groupId);
      if ((persisted?.consumer ?? persisted?.share ?? persisted?.streams) !== undefined && persisted !== undefined) {
        return deleteModernGroup(this.#context, groupId, persisted, (error) =>
          this.#outbox.addResponse(respond, { groupId, error }),
        );
      }
      const group = this.#groups.find(groupId);
      if (group === undefined) return this.#outbox.addResponse(respond, { groupId, error: 'GROUP_ID_NOT_FOUND' });
      deleteGroup(this.#context, group, (error) => {
        if (error === 'NONE') this.#groups.drop(group);
        this.#outbox.addResponse(respond, { groupId, error });
      });
    });
  }

  describeGroup(groupId: string): GroupDescription {
    const group = this.#groups.find(groupId);
    if (group === undefined) return unknownGroup(groupId);
    this.#groups.releaseIfVacant(group);
    return describeGroup(group);
  }

  /**
   * Returns the topics that a group of any type subscribes to, or undefined if the group does not exist. A streams group
   * retains its topology, and so its topics, while it has no members.
   */
  subscribedTopics(groupId: string): Iterable<string> | undefined {
    const { consumer, share, streams } = this.#context.image().group(groupId) ?? {};
    if (consumer !== undefined) return subscribedNames(consumer);
    if (share !== undefined) return [...share.members.values()].flatMap(({ topicNames }) => topicNames);
    if (streams !== undefined) return streams.topology?.subtopologies.flatMap((each) => [...sourcesOf(each)]) ?? [];
    const group = this.#groups.find(groupId);
    if (group === undefined) return undefined;
    this.#groups.releaseIfVacant(group);
    return group.subscribedTopics ?? [];
  }

  /** Describes a streams group from the committed image. */
  describeStreamsGroup(groupId: string, committed: GroupsImage): StreamsGroupDescription {
    return this.#streamsGroups.describe(groupId, committed);
  }

  /** Deletes the committed offsets of deleted topics. */
  topicsDeleted(topics: Iterable<string>, now: Moment): void {
    this.#step(now, () => {
      const { deletedTopics } = this.#context;
      for (const topic of topics) if (deletedTopics.size < DELETED_TOPICS_MAX) deletedTopics.set(topic, new Set());
      this.#cleanUpDeletedTopics();
    });
  }

  #inGroup(
    { groupId }: { readonly groupId: string },
    now: Moment,
    then: { missing(error: ErrorName): void; found(group: ClassicGroup): void; consumers(group: GroupEdit): void },
  ): void {
    this.#step(now, () => {
      if (groupId === '') return then.missing('INVALID_GROUP_ID');
      const consumers = this.#consumerGroups.edit(groupId);
      if (consumers !== undefined) return then.consumers(consumers);
      const group = this.#groups.find(groupId);
      if (group === undefined) return then.missing('UNKNOWN_MEMBER_ID');
      then.found(group);
      this.#groups.releaseIfVacant(group);
    });
  }

  /**
   * Responds once all records so far are committed, or else with the error. If a deposed coordinator has an
   * uncommitted write, its members therefore look for its successor instead of keeping their partitions.
   */
  #respondWhenCommitted<Response extends { readonly error: ErrorName }>(
    operation: string,
    respond: Respond<Response>,
    response: Response,
  ): void {
    this.#outbox.write({
      operation,
      records: [],
      settled: (error) =>
        this.#outbox.addResponse(
          respond,
          error === undefined ? response : { ...response, error: groupWriteError(error) },
        ),
    });
  }

  #expire(): void {
    this.#groups.releaseAbandoned();
    const hasMore = expireOffsets(this.#context, this.#groups);
    const delayMs = hasMore ? NEXT_PASS_MS : this.#context.settings.retentionCheckMs;
    this.#deadlines.set(this.#expiry, this.#now.monotonicMs + delayMs);
  }

  #cleanUpDeletedTopics(): void {
    if (deleteOffsetsOfTopics(this.#context)) {
      this.#deadlines.set(this.#topicCleanup, this.#now.monotonicMs + NEXT_PASS_MS);
    } else {
      this.#context.deletedTopics.clear();
    }
  }

  #step(now: Moment, run: () => void): void {
    this.#now = now;
    run();
    this.#outbox.flush();
  }
}
