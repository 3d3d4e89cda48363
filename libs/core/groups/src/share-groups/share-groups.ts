import { NEW_SHARE_GROUP, type Partitions, type ShareGroup } from '@milena/group-metadata';
import { failure, groupWriteError, success, type ErrorName, type Result } from '@milena/model';
import { GROUPS_MAX, type Groups } from '../classic-groups/groups';
import {
  JOIN_GROUP_MEMBER_EPOCH,
  LEAVE_GROUP_MEMBER_EPOCH,
  failedHeartbeat,
  type ConsumerHeartbeatResponse,
} from '../consumer-groups/consumer-heartbeat';
import { MemberDeadlines } from '../consumer-groups/member-deadlines';
import type { GroupContext } from '../group-context';
import type { Respond } from '../outbox';
import { handleShareHeartbeat } from './handle-share-heartbeat';
import { ShareGroupEdit } from './share-group-edit';
import { shareHeartbeatProblem, type ShareHeartbeatRequest } from './share-heartbeat';

/** Manages one coordinator's share groups (KIP-932). Their state is the image; only session timeouts are transient. */
export class ShareGroups {
  readonly #deadlines: MemberDeadlines;

  constructor(
    private readonly context: GroupContext,
    private readonly classicGroups: Groups,
  ) {
    this.#deadlines = new MemberDeadlines(context, (groupId, memberId) => this.#fenceMember(groupId, memberId));
  }

  /** Starts the timeouts of the persisted members, giving each a full session timeout to find this coordinator. */
  load(): void {
    for (const [groupId, { share }] of this.context.image().entries()) {
      for (const memberId of share?.members.keys() ?? []) this.#resetSessionTimeout(groupId, memberId);
    }
  }

  find(groupId: string): ShareGroup | undefined {
    return this.context.image().group(groupId)?.share;
  }

  heartbeat(request: ShareHeartbeatRequest, respond: Respond<ConsumerHeartbeatResponse>): void {
    const reject = (error: ErrorName, message: string): void =>
      this.context.outbox.addResponse(respond, failedHeartbeat({ error, message }));
    const problem = shareHeartbeatProblem(request);
    if (problem !== undefined) return reject(problem.error, problem.message);
    const { groupId, memberId, memberEpoch } = request;
    const found = memberEpoch === JOIN_GROUP_MEMBER_EPOCH ? this.#findOrCreate(groupId) : this.#existing(groupId);
    if (!found.ok) return reject(found.error.code, found.error.message);
    const edit = found.value;
    if (memberEpoch === LEAVE_GROUP_MEMBER_EPOCH) {
      if (!edit.group.members.has(memberId))
        return reject('UNKNOWN_MEMBER_ID', `Member ${memberId} is not a member of the group.`);
      remove(edit, memberId);
      return this.#respondWhenCommitted(edit, respond, {
        error: 'NONE',
        memberId,
        memberEpoch,
        heartbeatIntervalMs: 0,
      });
    }
    const followed = handleShareHeartbeat(edit, request);
    if (!followed.ok) return reject(followed.error.code, followed.error.message);
    this.#resetSessionTimeout(groupId, memberId);
    this.#respondWhenCommitted(edit, respond, followed.value);
  }

  /**
   * Records that the partitions' share state is initialized. Creates the group if needed, as when an admin client sets
   * its offsets. Responds with GROUP_ID_NOT_FOUND if a group of another type has the id.
   */
  onStatesInitialized(groupId: string, partitions: Partitions, respond: Respond<ErrorName>): void {
    const found = this.#findOrCreate(groupId);
    if (!found.ok) return this.context.outbox.addResponse(respond, found.error.code);
    found.value.markInitialized(partitions);
    this.#write(found.value, 'states of a share group', respond);
  }

  /**
   * Records that the topics' share state was deleted. It is initialized again if the group subscribes to them later.
   */
  onStatesDeleted(groupId: string, topicIds: ReadonlySet<string>, respond: Respond<ErrorName>): void {
    const group = this.find(groupId);
    if (group === undefined) return this.context.outbox.addResponse(respond, 'GROUP_ID_NOT_FOUND');
    const edit = new ShareGroupEdit(groupId, group, this.#environment(groupId));
    const [initializing, initialized] = [group.state.initializing, group.state.initialized].map(
      (partitions) => new Map([...partitions].filter(([topicId]) => !topicIds.has(topicId))),
    );
    if (initializing !== undefined && initialized !== undefined) {
      edit.write({ kind: 'state', value: { initializing, initialized } });
    }
    this.#write(edit, 'topics of a share group', respond);
  }

  #existing(groupId: string): Result<ShareGroupEdit> {
    const group = this.find(groupId);
    if (group === undefined) return failure('GROUP_ID_NOT_FOUND', `Share group ${groupId} not found.`);
    return success(new ShareGroupEdit(groupId, group, this.#environment(groupId)));
  }

  #findOrCreate(groupId: string): Result<ShareGroupEdit> {
    // A classic group is not persisted before its first rebalance completes.
    const exists = this.context.image().group(groupId) !== undefined || this.classicGroups.find(groupId) !== undefined;
    if (exists) return this.#existing(groupId);
    if (this.#deadlines.groupCount >= GROUPS_MAX) {
      return failure('COORDINATOR_NOT_AVAILABLE', 'The coordinator has reached its maximum number of groups.');
    }
    return success(new ShareGroupEdit(groupId, NEW_SHARE_GROUP, this.#environment(groupId)));
  }

  #environment(groupId: string) {
    const { shareSettings, topics, now } = this.context;
    return { settings: shareSettings(groupId), topics: topics(), nowMs: now().wallMs };
  }

  #resetSessionTimeout(groupId: string, memberId: string): void {
    this.#deadlines.resetSessionTimeout(groupId, memberId, this.context.shareSettings(groupId).sessionTimeoutMs);
  }

  #fenceMember(groupId: string, memberId: string): void {
    // Other members may have been fenced in this step. Flush, so that the image includes those records.
    this.context.outbox.flush();
    const group = this.find(groupId);
    const member = group?.members.get(memberId);
    if (group === undefined || member === undefined) return this.#deadlines.cancelAll(groupId, memberId);
    this.context.logger.info('fencing group member; removing it from the group', {
      groupId,
      memberId,
      reason: 'session timeout expired',
    });
    const edit = new ShareGroupEdit(groupId, group, this.#environment(groupId));
    this.context.outbox.report({
      type: 'started',
      groupId,
      groupType: 'share',
      cause: `member ${memberId} fenced: session timeout expired`,
    });
    remove(edit, memberId);
    this.#write(edit, 'member of a share group given up', () => {
      const present = this.find(groupId)?.members.get(memberId);
      this.#deadlines.onFenceSettled(groupId, memberId, { member, present });
    });
  }

  #respondWhenCommitted(
    edit: ShareGroupEdit,
    respond: Respond<ConsumerHeartbeatResponse>,
    response: ConsumerHeartbeatResponse,
  ): void {
    this.#write(edit, 'share heartbeat', (error) => {
      if (response.memberEpoch === LEAVE_GROUP_MEMBER_EPOCH && error === 'NONE')
        this.#deadlines.cancelAll(edit.groupId, response.memberId);
      respond(error === 'NONE' ? response : failedHeartbeat({ error }));
    });
  }

  /**
   * Calls `settled` once all records so far are committed. Even a response without records may reveal other requests'
   * writes.
   */
  #write({ records }: ShareGroupEdit, operation: string, settled: Respond<ErrorName>): void {
    const { outbox } = this.context;
    outbox.write({
      operation,
      records,
      settled: (error) => outbox.addResponse(settled, error === undefined ? 'NONE' : groupWriteError(error)),
    });
  }
}

function remove(edit: ShareGroupEdit, memberId: string): void {
  const value = undefined;
  edit.write({ kind: 'position', memberId, value });
  edit.write({ kind: 'target', memberId, value });
  edit.write({ kind: 'member', memberId, value });
  edit.bumpEpoch();
  if (!edit.group.members.isEmpty()) return;
  // The group is empty: there is nothing to assign, and the next member need not wait for the assignment interval.
  edit.write({ kind: 'assignment epoch', value: { assignmentEpoch: edit.group.epoch, assignedAtMs: 0 } });
}
