import { NEW_GROUP, INITIAL_ASSIGNMENT, type ConsumerGroup, type CoordinatorRecord } from '@milena/group-metadata';
import { failure, groupWriteError, success, type ErrorName, type Result } from '@milena/model';
import type { ClassicGroup } from '../classic-groups/classic-group';
import { GROUPS_MAX, type Groups } from '../classic-groups/groups';
import { rebalance } from '../classic-groups/rebalance';
import type { GroupContext } from '../group-context';
import type { Respond } from '../outbox';
import { validateMember } from './admit-member';
import { heartbeatProblem, isLeaving } from './check-heartbeat';
import { downgradeGroup, shouldDowngrade } from './classic/downgrade';
import { upgradeGroup } from './classic/upgrade';
import { consumerGroupTombstones } from './consumer-group-tombstones';
import {
  JOIN_GROUP_MEMBER_EPOCH,
  failedHeartbeat,
  LEAVE_GROUP_STATIC_MEMBER_EPOCH,
  type ConsumerHeartbeatRequest,
  type ConsumerHeartbeatResponse,
} from './consumer-heartbeat';
import { GroupEdit, type ConsumerGroupEnvironment } from './group-edit';
import { handleHeartbeat } from './handle-heartbeat';
import { MemberDeadlines } from './member-deadlines';
import { PatternLookups } from './patterns/pattern-lookups';
import { removeMembers, leaveTemporarily } from './remove-members';
import { TopicsHashes } from './subscriptions';

/** A response that is held until its records are committed, and the error response to use if the write fails. */
export interface DeferredResponse<Response> {
  readonly operation: string;
  readonly response: Response;
  errorResponse(error: ErrorName): Response;
}

/**
 * Manages one coordinator's consumer groups (KIP-848). Their state is the image: each request is decided on the latest
 * image and gets its response once its records, and all earlier ones, are committed. Only timeouts and pattern lookups
 * are transient.
 */
export class ConsumerGroups {
  readonly deadlines: MemberDeadlines;
  readonly #hashes = new TopicsHashes();
  readonly #lookups: PatternLookups;

  constructor(
    private readonly context: GroupContext,
    private readonly classicGroups: Groups,
  ) {
    this.deadlines = new MemberDeadlines(context, (groupId, memberId, reason) =>
      this.#fenceMember(groupId, memberId, reason),
    );
    this.#lookups = new PatternLookups(context, (groupId) => this.edit(groupId));
  }

  /** Starts the timeouts of the persisted members, giving each a full session timeout to find this coordinator. */
  load(): void {
    for (const [groupId, { consumer }] of this.context.image().entries()) {
      for (const [memberId, { classic, rebalanceTimeoutMs }] of consumer?.members ?? []) {
        const { state, epoch } = consumer?.positions.get(memberId) ?? INITIAL_ASSIGNMENT;
        const { sessionTimeoutMs } = classic ?? this.context.consumerTimes(groupId);
        this.deadlines.resetSessionTimeout(groupId, memberId, sessionTimeoutMs);
        const hasToMove = state === 'unrevoked' && epoch !== LEAVE_GROUP_STATIC_MEMBER_EPOCH && classic === undefined;
        if (hasToMove)
          this.deadlines.scheduleRebalanceTimeout(groupId, memberId, {
            timeoutMs: rebalanceTimeoutMs,
            isNewStep: true,
          });
      }
    }
  }

  find(groupId: string): ConsumerGroup | undefined {
    return this.context.image().group(groupId)?.consumer;
  }

  /** Starts a change to a consumer group. Returns undefined if there is no such consumer group. */
  edit(groupId: string): GroupEdit | undefined {
    const group = this.find(groupId);
    return group === undefined ? undefined : new GroupEdit(groupId, group, this.#environment(groupId));
  }

  heartbeat(request: ConsumerHeartbeatRequest, respond: Respond<ConsumerHeartbeatResponse>): void {
    const problem = heartbeatProblem(request, this.context.settings.consumerGroups.assignors);
    if (problem !== undefined) return this.context.outbox.addResponse(respond, failedHeartbeat(problem));
    const isNameless = request.memberId === '';
    this.#handleHeartbeat(
      isNameless ? { ...request, memberId: this.context.newMemberId(request.clientId) } : request,
      respond,
    );
  }

  #handleHeartbeat(request: ConsumerHeartbeatRequest, respond: Respond<ConsumerHeartbeatResponse>): void {
    const { groupId, memberId, memberEpoch } = request;
    const found = memberEpoch === JOIN_GROUP_MEMBER_EPOCH ? this.#findOrCreate(groupId) : this.#existing(groupId);
    if (!found.ok) return this.#reject(found, respond);
    const { edit, classic } = found.value;
    if (isLeaving(request)) return this.#leave(edit, request, respond);
    const followed = handleHeartbeat(edit, request, this.deadlines);
    if (!followed.ok) return this.#reject(followed, respond);
    if (classic !== undefined) this.#replaceClassicGroup(classic);
    this.#scheduleTimeouts(edit, memberId);
    this.#lookups.beginIfNeeded(edit, request);
    this.respondWhenCommitted(edit, respond, {
      operation: 'consumer heartbeat',
      response: followed.value,
      errorResponse: (error) => failedHeartbeat({ error }),
    });
  }

  /** Removes members. Downgrades the group if only classic members remain. */
  remove(edit: GroupEdit, memberIds: readonly string[]): void {
    const { consumerGroups, membersMax } = this.context.settings;
    removeMembers(edit, memberIds, { canDowngrade: consumerGroups.canDowngrade, membersMax });
  }

  /** Downgrades the group if only classic members remain. */
  maybeDowngrade(edit: GroupEdit): void {
    const { consumerGroups, membersMax } = this.context.settings;
    if (shouldDowngrade(edit.group, { canDowngrade: consumerGroups.canDowngrade, membersMax })) downgradeGroup(edit);
  }

  /** Deletes an empty consumer group so that a classic group can take its id. The committed offsets remain. */
  deleteEmptyGroup(edit: GroupEdit): void {
    for (const change of consumerGroupTombstones(edit.group)) edit.write(change);
    this.#hashes.forget(edit.groupId);
    this.write(edit, 'consumer group becomes a classic one', () => undefined);
    // The rest of this step must see the group as deleted.
    this.context.outbox.flush();
  }

  /**
   * Responds once all records so far are committed. Even a response without records may reveal other requests' writes.
   */
  respondWhenCommitted<Response>(
    edit: GroupEdit,
    respond: Respond<Response>,
    outcome: DeferredResponse<Response>,
  ): void {
    const { operation, response, errorResponse: reject } = outcome;
    this.write(edit, operation, (error) =>
      this.context.outbox.addResponse(respond, error === undefined ? response : reject(groupWriteError(error))),
    );
  }

  write({ groupId, records }: GroupEdit, operation: string, settled: (error: ErrorName | undefined) => void): void {
    const becomesClassic = records.at(-1)?.type === 'GroupMetadata';
    const isShared = records.some(
      (record) => record.type === 'ConsumerGroupTargetMetadata' && (record.value?.assignedAtMs ?? 0) > 0,
    );
    if (isShared) this.context.outbox.count('completed rebalance');
    this.context.outbox.write({
      operation,
      records,
      settled: (error) => {
        if (becomesClassic) this.#rebalanceClassic(groupId);
        settled(error);
      },
    });
  }

  #environment(groupId: string): ConsumerGroupEnvironment {
    const { settings, consumerTimes, topics, now } = this.context;
    const times = consumerTimes(groupId);
    return { settings: settings.consumerGroups, times, topics: topics(), hashes: this.#hashes, nowMs: now().wallMs };
  }

  #existing(groupId: string): Result<{ readonly edit: GroupEdit; readonly classic?: ClassicGroup }> {
    const edit = this.edit(groupId);
    return edit === undefined
      ? failure('GROUP_ID_NOT_FOUND', `Consumer group ${groupId} not found.`)
      : success({ edit });
  }

  /** Returns the group for a joining member: an existing consumer group, a new one, or an upgraded classic group. */
  #findOrCreate(groupId: string): Result<{ readonly edit: GroupEdit; readonly classic?: ClassicGroup }> {
    const existing = this.edit(groupId);
    if (existing !== undefined) return success({ edit: existing });
    if (this.classicGroups.size + this.deadlines.groupCount >= GROUPS_MAX)
      return failure('COORDINATOR_NOT_AVAILABLE', 'The coordinator has reached its maximum number of groups.');
    const persisted = this.context.image().group(groupId);
    const isOther = persisted?.share !== undefined || persisted?.streams !== undefined;
    if (isOther) return failure('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a consumer group.`);
    const isPersisted = persisted?.metadata !== undefined;
    const gone: readonly CoordinatorRecord[] = isPersisted
      ? [{ type: 'GroupMetadata', groupId, value: undefined }]
      : [];
    const edit = new GroupEdit(groupId, NEW_GROUP, this.#environment(groupId), gone);
    const classic = this.classicGroups.find(groupId);
    if (classic === undefined) return success({ edit });
    if (classic.state === 'Dead') return failure('COORDINATOR_NOT_AVAILABLE', 'The group is being deleted.');
    if (classic.members.size === 0) return success({ edit, classic });
    const upgraded = upgradeGroup(edit, classic);
    return upgraded.ok ? success({ edit, classic }) : upgraded;
  }

  /** Takes over the sessions of an upgraded classic group, once the heartbeat that upgrades it is accepted. */
  #replaceClassicGroup(classic: ClassicGroup): void {
    for (const { memberId, traits } of classic.members.values()) {
      this.deadlines.resetSessionTimeout(classic.groupId, memberId, traits.sessionTimeoutMs);
    }
    this.classicGroups.dissolve(classic);
  }

  #leave(edit: GroupEdit, request: ConsumerHeartbeatRequest, respond: Respond<ConsumerHeartbeatResponse>): void {
    const { groupId, memberEpoch } = request;
    const leaving = validateMember(edit.group, request);
    if (!leaving.ok) return this.#reject(leaving, respond);
    const memberId = leaving.value;
    if (memberEpoch === LEAVE_GROUP_STATIC_MEMBER_EPOCH) leaveTemporarily(edit, memberId);
    else this.remove(edit, [memberId]);
    this.context.logger.info('member left group', { groupId, memberId, memberEpoch });
    this.deadlines.cancelRebalanceTimeout(groupId, memberId);
    this.respondWhenCommitted(edit, respond, {
      operation: 'consumer leaves',
      response: { error: 'NONE', memberId, memberEpoch, heartbeatIntervalMs: 0 },
      errorResponse: (error) => failedHeartbeat({ error }),
    });
  }

  /** Resets the member's session timeout, and starts or cancels its rebalance timeout for pending revocations. */
  #scheduleTimeouts({ groupId, group, around, records }: GroupEdit, memberId: string): void {
    this.deadlines.resetSessionTimeout(groupId, memberId, around.times.sessionTimeoutMs);
    if (group.positions.get(memberId)?.state !== 'unrevoked')
      return this.deadlines.cancelRebalanceTimeout(groupId, memberId);
    const timeoutMs = group.members.get(memberId)?.rebalanceTimeoutMs ?? around.times.sessionTimeoutMs;
    const isNewStep = records.some((record) => record.type === 'ConsumerGroupCurrentMember');
    this.deadlines.scheduleRebalanceTimeout(groupId, memberId, { timeoutMs, isNewStep });
  }

  #fenceMember(groupId: string, memberId: string, reason: string): void {
    // Other members may have been fenced in this step. Flush, so that the image includes those records.
    this.context.outbox.flush();
    const edit = this.edit(groupId);
    const member = edit?.group.members.get(memberId);
    if (edit === undefined || member === undefined) return this.deadlines.cancelAll(groupId, memberId);
    this.context.logger.info('fencing group member; removing it from the group', { groupId, memberId, reason });
    this.context.outbox.report({
      type: 'started',
      groupId,
      groupType: 'consumer',
      cause: `member ${memberId} fenced: ${reason}`,
    });
    this.remove(edit, [memberId]);
    this.write(edit, 'consumer given up', () => {
      const present = this.find(groupId)?.members.get(memberId);
      this.deadlines.onFenceSettled(groupId, memberId, { member, present });
    });
  }

  #rebalanceClassic(groupId: string): void {
    const classic = this.find(groupId) === undefined ? this.classicGroups.find(groupId) : undefined;
    if (classic === undefined || classic.members.size === 0) return;
    rebalance(this.context, classic, 'group was downgraded to the classic protocol');
  }

  #reject({ error }: Extract<Result<unknown>, { ok: false }>, respond: Respond<ConsumerHeartbeatResponse>): void {
    this.context.outbox.addResponse(respond, failedHeartbeat({ error: error.code, message: error.message }));
  }
}
