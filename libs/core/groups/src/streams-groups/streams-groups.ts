import {
  NEW_STREAMS_GROUP,
  INITIAL_STREAMS_ASSIGNMENT,
  type CoordinatorRecord,
  type GroupsImage,
  type StreamsGroup,
} from '@milena/group-metadata';
import { failure, groupWriteError, success, type ErrorName, type Result } from '@milena/model';
import type { ClassicGroup } from '../classic-groups/classic-group';
import { GROUPS_MAX, type Groups } from '../classic-groups/groups';
import { validateMember } from '../consumer-groups/admit-member';
import {
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
} from '../consumer-groups/consumer-heartbeat';
import { MemberDeadlines } from '../consumer-groups/member-deadlines';
import type { GroupContext } from '../group-context';
import type { Respond } from '../outbox';
import { leaveStreamsTemporarily } from './admit-streams-member';
import { streamsHeartbeatProblem } from './check-streams-heartbeat';
import { ConfiguredTopologies } from './configured-topology';
import { describeStreamsGroup, type StreamsGroupDescription } from './describe-streams-group';
import { handleStreamsHeartbeat } from './handle-streams-heartbeat';
import { streamsGroupTombstones, removeStreamsMember } from './leave-streams-group';
import { StreamsEdit } from './streams-edit';
import {
  failedStreamsHeartbeat,
  type StreamsHeartbeatRequest,
  type StreamsHeartbeatResponse,
} from './streams-heartbeat';
import { computeStreamsTargetAssignment } from './streams-target-assignment';
import { StreamsTransientStates } from './streams-transient-state';

/** The streams group that a member joins, and the empty classic group that it replaces, if any. */
interface Joined {
  readonly edit: StreamsEdit;
  readonly classic?: ClassicGroup;
}

/**
 * Manages one coordinator's streams groups (KIP-1071). Their state is the image: each request is decided on the latest
 * image and gets its response once its records, and all earlier ones, are committed.
 */
export class StreamsGroups {
  readonly #deadlines: MemberDeadlines;
  readonly #notes: StreamsTransientStates;
  readonly #topologies = new ConfiguredTopologies();

  constructor(
    private readonly context: GroupContext,
    private readonly classicGroups: Groups,
  ) {
    this.#deadlines = new MemberDeadlines(context, (groupId, memberId, reason) =>
      this.#fenceMember(groupId, memberId, reason),
    );
    this.#notes = new StreamsTransientStates(context, (groupId) => this.#computeInitialAssignment(groupId));
  }

  /** Starts the timeouts of the persisted members, giving each a full session timeout to find this coordinator. */
  load(): void {
    for (const [groupId, { streams }] of this.context.image().entries()) {
      if (streams === undefined) continue;
      const edit = new StreamsEdit(groupId, streams, this.#environment(groupId));
      for (const memberId of streams.members.keys()) this.#scheduleTimeouts(edit, memberId, true);
    }
  }

  find(groupId: string): StreamsGroup | undefined {
    return this.context.image().group(groupId)?.streams;
  }

  heartbeat(request: StreamsHeartbeatRequest, respond: Respond<StreamsHeartbeatResponse>): void {
    const problem = streamsHeartbeatProblem(request);
    if (problem !== undefined) return this.context.outbox.addResponse(respond, failedStreamsHeartbeat(problem));
    const { groupId, memberId, memberEpoch } = request;
    const found = memberEpoch === JOIN_GROUP_MEMBER_EPOCH ? this.#findOrCreate(groupId) : this.#existing(groupId);
    if (!found.ok) return this.#reject(found, respond);
    const { edit, classic } = found.value;
    if (memberEpoch === LEAVE_GROUP_MEMBER_EPOCH || memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH)
      return this.#leave(edit, request, respond);
    const isFirst = edit.group.members.isEmpty();
    const { initialRebalanceDelayMs } = edit.around.times;
    if (isFirst && initialRebalanceDelayMs > 0)
      this.#notes.startInitialRebalanceDelay(groupId, initialRebalanceDelayMs);
    const followed = handleStreamsHeartbeat(edit, request, {
      notes: this.#notes.of(groupId),
      deadlines: this.#deadlines,
    });
    if (!followed.ok) {
      if (isFirst) this.#forget(groupId);
      return this.#reject(followed, respond);
    }
    if (classic !== undefined) this.classicGroups.dissolve(classic);
    const hasMoved = edit.records.some((record) => record.type === 'StreamsGroupCurrentMember');
    this.#scheduleTimeouts(edit, memberId, hasMoved);
    this.#respondWhenCommitted(edit, respond, followed.value);
  }

  /** Deletes an empty streams group so that a classic group can take its id. The committed offsets remain. */
  removeEmptyGroup(groupId: string, group: StreamsGroup): void {
    const edit = new StreamsEdit(groupId, group, this.#environment(groupId));
    for (const change of streamsGroupTombstones(group)) edit.write(change);
    this.#write(edit, 'streams group becomes a classic one', () => undefined);
    // The rest of this step must see the group as deleted.
    this.context.outbox.flush();
  }

  /** Describes a streams group from the committed image. */
  describe(groupId: string, committed: GroupsImage): StreamsGroupDescription {
    return describeStreamsGroup(committed, groupId, {
      topics: this.context.topics(),
      notes: this.#notes.find(groupId),
    });
  }

  #environment(groupId: string): StreamsEdit['around'] {
    const { settings, streamsTimes, topics, now } = this.context;
    const { streamsGroups } = settings;
    const view = { times: streamsTimes(groupId), topics: topics(), topologies: this.#topologies };
    return { settings: streamsGroups, ...view, nowMs: now().wallMs };
  }

  #existing(groupId: string): Result<Joined> {
    const group = this.find(groupId);
    if (group === undefined) return failure('GROUP_ID_NOT_FOUND', `Streams group ${groupId} not found.`);
    return success({ edit: new StreamsEdit(groupId, group, this.#environment(groupId)) });
  }

  /**
   * Returns the streams group for a joining member, creating it if needed. A new group may replace an empty classic
   * one.
   */
  #findOrCreate(groupId: string): Result<Joined> {
    const persisted = this.context.image().group(groupId);
    if (persisted?.streams !== undefined) return this.#existing(groupId);
    const classic = this.classicGroups.find(groupId);
    const isOther =
      (persisted?.consumer ?? persisted?.share) !== undefined || (classic !== undefined && classic.members.size > 0);
    if (isOther) return failure('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a streams group.`);
    if (classic?.state === 'Dead') return failure('COORDINATOR_NOT_AVAILABLE', 'The group is being deleted.');
    if (this.classicGroups.size + this.#deadlines.groupCount >= GROUPS_MAX)
      return failure('COORDINATOR_NOT_AVAILABLE', 'The coordinator has reached its maximum number of groups.');
    const isPersisted = persisted?.metadata !== undefined;
    const gone: readonly CoordinatorRecord[] = isPersisted
      ? [{ type: 'GroupMetadata', groupId, value: undefined }]
      : [];
    const edit = new StreamsEdit(groupId, NEW_STREAMS_GROUP, this.#environment(groupId), gone);
    return success(classic === undefined ? { edit } : { edit, classic });
  }

  #leave(edit: StreamsEdit, request: StreamsHeartbeatRequest, respond: Respond<StreamsHeartbeatResponse>): void {
    const { groupId, memberEpoch } = request;
    const leaving = validateMember(edit.group, request);
    if (!leaving.ok) return this.#reject(leaving, respond);
    const memberId = leaving.value;
    if (request.shutsDown) this.#notes.of(groupId).stoppedBy ??= memberId;
    if (memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) leaveStreamsTemporarily(edit, memberId);
    else removeStreamsMember(edit, memberId);
    this.context.logger.info('member left group', { groupId, memberId, memberEpoch });
    this.#deadlines.cancelRebalanceTimeout(groupId, memberId);
    this.#respondWhenCommitted(edit, respond, { ...failedStreamsHeartbeat({ error: 'NONE' }), memberId, memberEpoch });
  }

  /** Resets the member's session timeout, and starts or cancels its rebalance timeout for pending revocations. */
  #scheduleTimeouts({ groupId, group, around }: StreamsEdit, memberId: string, isNewStep: boolean): void {
    this.#deadlines.resetSessionTimeout(groupId, memberId, around.times.sessionTimeoutMs);
    const { state, epoch } = group.positions.get(memberId) ?? INITIAL_STREAMS_ASSIGNMENT;
    if (state !== 'unrevoked' || epoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH)
      return this.#deadlines.cancelRebalanceTimeout(groupId, memberId);
    const timeoutMs = group.members.get(memberId)?.rebalanceTimeoutMs ?? around.times.sessionTimeoutMs;
    this.#deadlines.scheduleRebalanceTimeout(groupId, memberId, { timeoutMs, isNewStep });
  }

  #fenceMember(groupId: string, memberId: string, reason: string): void {
    // Other members may have been fenced in this step. Flush, so that the image includes those records.
    this.context.outbox.flush();
    const found = this.#existing(groupId);
    const member = found.ok ? found.value.edit.group.members.get(memberId) : undefined;
    if (!found.ok || member === undefined) return this.#deadlines.cancelAll(groupId, memberId);
    this.context.logger.info('fencing group member; removing it from the group', { groupId, memberId, reason });
    this.context.outbox.report({
      type: 'started',
      groupId,
      groupType: 'streams',
      cause: `member ${memberId} fenced: ${reason}`,
    });
    removeStreamsMember(found.value.edit, memberId);
    this.#write(found.value.edit, 'streams member given up', () => {
      const present = this.find(groupId)?.members.get(memberId);
      this.#deadlines.onFenceSettled(groupId, memberId, { member, present });
    });
  }

  /** Computes the first target assignment when the initial rebalance delay ends. */
  #computeInitialAssignment(groupId: string): void {
    this.context.outbox.flush();
    const found = this.#existing(groupId);
    const topology = found.ok ? found.value.edit.group.topology : undefined;
    if (!found.ok || topology === undefined || found.value.edit.group.members.isEmpty()) return;
    const { edit } = found.value;
    const configured = this.#topologies.configured(groupId, topology, edit.around.topics);
    if (!configured.ok || edit.group.epoch <= edit.group.assignmentEpoch) return;
    computeStreamsTargetAssignment(edit, { configured: configured.value, notes: this.#notes.of(groupId) });
    // If the write fails, the next heartbeat computes the assignment.
    this.#write(edit, 'first assignment of a streams group', () => undefined);
  }

  #respondWhenCommitted(
    edit: StreamsEdit,
    respond: Respond<StreamsHeartbeatResponse>,
    response: StreamsHeartbeatResponse,
  ): void {
    this.#write(edit, 'streams heartbeat', (error) => {
      const rejected = error === undefined ? undefined : failedStreamsHeartbeat({ error: groupWriteError(error) });
      this.context.outbox.addResponse(respond, rejected ?? response);
    });
  }

  #write({ groupId, group, records }: StreamsEdit, operation: string, settled: (error?: ErrorName) => void): void {
    const isShared = records.some(
      (record) => record.type === 'StreamsGroupTargetMetadata' && (record.value?.assignedAtMs ?? 0) > 0,
    );
    if (isShared) this.context.outbox.count('completed rebalance');
    if (group.members.isEmpty()) this.#forget(groupId);
    else this.#notes.retainMembers(groupId, group.members);
    this.context.outbox.write({ operation, records, settled: (error) => settled(error) });
  }

  #forget(groupId: string): void {
    this.#notes.forget(groupId);
    this.#topologies.forget(groupId);
  }

  #reject({ error }: Extract<Result<unknown>, { ok: false }>, respond: Respond<StreamsHeartbeatResponse>): void {
    this.context.outbox.addResponse(respond, failedStreamsHeartbeat({ error: error.code, message: error.message }));
  }
}
