import { groupWriteError } from '@milena/coordinator';
import { NEW_SHARE_GROUP, type Partitions, type ShareGroup } from '@milena/group-metadata';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import { GROUPS_MAX } from '../classic-groups/groups';
import { JOINS, LEAVES, refusedHeartbeat, type ConsumerHeartbeatResponse } from '../consumer-groups/consumer-heartbeat';
import { MemberDeadlines } from '../consumer-groups/member-deadlines';
import type { GroupContext } from '../group-context';
import type { Respond } from '../outbox';
import { followShareGroup } from './follow-share-group';
import { ShareGroupEdit } from './share-group-edit';
import { shareHeartbeatProblem, type ShareHeartbeatRequest } from './share-heartbeat';

/** The share groups (KIP-932) of one coordinator. They are what is kept of them; only the ends of sessions live here. */
export class ShareGroups {
  readonly #deadlines: MemberDeadlines;

  constructor(private readonly context: GroupContext) {
    this.#deadlines = new MemberDeadlines(context, (groupId, memberId) => this.#giveUp(groupId, memberId));
  }

  /** Gives the members that a former coordinator kept a whole session to find this one. */
  load(): void {
    for (const [groupId, { share }] of this.context.image().entries()) {
      for (const memberId of share?.members.keys() ?? []) this.#isAlive(groupId, memberId);
    }
  }

  find(groupId: string): ShareGroup | undefined {
    return this.context.image().group(groupId)?.share;
  }

  heartbeat(request: ShareHeartbeatRequest, respond: Respond<ConsumerHeartbeatResponse>): void {
    const refuse = (error: ErrorName, message: string): void =>
      this.context.outbox.answer(respond, refusedHeartbeat({ error, message }));
    const problem = shareHeartbeatProblem(request);
    if (problem !== undefined) return refuse(problem.error, problem.message);
    const { groupId, memberId, memberEpoch } = request;
    const found = this.#findOrMake(groupId, memberEpoch);
    if (!found.ok) return refuse(found.error.code, found.error.message);
    const edit = found.value;
    if (memberEpoch === LEAVES) {
      if (!edit.group.members.has(memberId))
        return refuse('UNKNOWN_MEMBER_ID', `${memberId} is no member of the group`);
      remove(edit, memberId);
      return this.#answerWhenKept(edit, respond, { error: 'NONE', memberId, memberEpoch, heartbeatIntervalMs: 0 });
    }
    const followed = followShareGroup(edit, request);
    if (!followed.ok) return refuse(followed.error.code, followed.error.message);
    this.#isAlive(groupId, memberId);
    this.#answerWhenKept(edit, respond, followed.value);
  }

  /** The share coordinator keeps states of these partitions now. Also makes a group of which somebody has set the offsets. */
  hasStates(groupId: string, partitions: Partitions, respond: Respond<ErrorName>): void {
    const edit = new ShareGroupEdit(groupId, this.find(groupId) ?? NEW_SHARE_GROUP, this.#around(groupId));
    edit.hasStates(partitions);
    this.#write(edit, 'states of a share group', respond);
  }

  /** The share coordinator has forgotten these topics: the group begins anew when it reads them again. */
  forgetTopics(groupId: string, topicIds: ReadonlySet<string>, respond: Respond<ErrorName>): void {
    const group = this.find(groupId);
    if (group === undefined) return this.context.outbox.answer(respond, 'GROUP_ID_NOT_FOUND');
    const edit = new ShareGroupEdit(groupId, group, this.#around(groupId));
    const [initializing, initialized] = [group.state.initializing, group.state.initialized].map(
      (partitions) => new Map([...partitions].filter(([topicId]) => !topicIds.has(topicId))),
    );
    if (initializing !== undefined && initialized !== undefined) {
      edit.write({ kind: 'state', value: { initializing, initialized } });
    }
    this.#write(edit, 'topics of a share group', respond);
  }

  #findOrMake(groupId: string, memberEpoch: number): Result<ShareGroupEdit> {
    const kept = this.context.image().group(groupId);
    const isNew = kept === undefined && memberEpoch === JOINS;
    const group = isNew ? NEW_SHARE_GROUP : kept?.share;
    if (group === undefined) return failure('GROUP_ID_NOT_FOUND', `there is no share group ${groupId}`);
    if (isNew && this.#deadlines.groupCount >= GROUPS_MAX) {
      return failure('COORDINATOR_NOT_AVAILABLE', 'there are too many groups');
    }
    return success(new ShareGroupEdit(groupId, group, this.#around(groupId)));
  }

  #around(groupId: string) {
    const { shareSettings, topics, now } = this.context;
    return { settings: shareSettings(groupId), topics: topics(), nowMs: now().wallMs };
  }

  #isAlive(groupId: string, memberId: string): void {
    this.#deadlines.isAlive(groupId, memberId, this.context.shareSettings(groupId).sessionTimeoutMs);
  }

  #giveUp(groupId: string, memberId: string): void {
    // Other members may have been given up in this very step: what that wrote has to be part of the image.
    this.context.outbox.flush();
    const group = this.find(groupId);
    const member = group?.members.get(memberId);
    if (group === undefined || member === undefined) return this.#deadlines.forget(groupId, memberId);
    this.context.logger.info('member is given up', { groupId, memberId, why: 'its session ended' });
    const edit = new ShareGroupEdit(groupId, group, this.#around(groupId));
    remove(edit, memberId);
    this.#write(edit, 'member of a share group given up', () => {
      const present = this.find(groupId)?.members.get(memberId);
      this.#deadlines.wasGivenUp(groupId, memberId, { member, present });
    });
  }

  #answerWhenKept(
    edit: ShareGroupEdit,
    respond: Respond<ConsumerHeartbeatResponse>,
    response: ConsumerHeartbeatResponse,
  ): void {
    this.#write(edit, 'share heartbeat', (error) => {
      if (response.memberEpoch === LEAVES && error === 'NONE') this.#deadlines.forget(edit.groupId, response.memberId);
      respond(error === 'NONE' ? response : refusedHeartbeat({ error }));
    });
  }

  /** `settled` runs once everything up to here is committed; a step without records may tell of what others wrote. */
  #write({ records }: ShareGroupEdit, operation: string, settled: Respond<ErrorName>): void {
    const { outbox } = this.context;
    outbox.write({
      operation,
      records,
      settled: (error) => outbox.answer(settled, error === undefined ? 'NONE' : groupWriteError(error)),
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
  // Nothing to give out, and whoever comes next need not wait for the next time.
  edit.write({ kind: 'assignment epoch', value: { assignmentEpoch: edit.group.epoch, assignedAtMs: 0 } });
}
