import { Deadline } from '../deadlines';
import type { GroupContext } from '../group-context';

/** Delay before retrying the removal of a member after the write failed. */
const RETRY_MS = 500;

/** The session and rebalance timeouts of one member. */
interface Deadlines {
  readonly session: Deadline;
  /** The rebalance timeout, within which the member must revoke partitions, rejoin or send SyncGroup. */
  readonly step: Deadline;
  /** Monotonic time at which the member was last sent an assignment that it has not acknowledged. */
  assignmentSentMs?: number;
}

/** The session and rebalance timeouts of heartbeat-based groups (KIP-848 and its relatives). Not persisted. */
export class MemberDeadlines {
  readonly #groups = new Map<string, Map<string, Deadlines>>();

  constructor(
    private readonly context: GroupContext,
    private readonly onEnd: (groupId: string, memberId: string, reason: string) => void,
  ) {}

  /** The number of groups that have members. */
  get groupCount(): number {
    return this.#groups.size;
  }

  resetSessionTimeout(groupId: string, memberId: string, timeoutMs: number): void {
    this.#set(this.#of(groupId, memberId).session, timeoutMs);
  }

  /** Starts the member's rebalance timeout. A running timeout is restarted only if `isNewStep` is set. */
  scheduleRebalanceTimeout(
    groupId: string,
    memberId: string,
    { timeoutMs, isNewStep }: { timeoutMs: number; isNewStep: boolean },
  ): void {
    const { step } = this.#of(groupId, memberId);
    if (isNewStep || !step.isSet) this.#set(step, timeoutMs);
  }

  cancelRebalanceTimeout(groupId: string, memberId: string): void {
    const step = this.#groups.get(groupId)?.get(memberId)?.step;
    if (step !== undefined) this.context.deadlines.clear(step);
  }

  /**
   * Records whether a heartbeat response carried the assignment (`sendsAssignment`) and whether the member has acknowledged it
   * (`hasIt`).
   */
  recordResponse(
    groupId: string,
    memberId: string,
    { sendsAssignment, hasIt }: { sendsAssignment: boolean; hasIt: boolean },
  ): void {
    const member = this.#of(groupId, memberId);
    if (hasIt) delete member.assignmentSentMs;
    else if (sendsAssignment) member.assignmentSentMs = this.context.now().monotonicMs;
  }

  /**
   * Whether an assignment has gone unacknowledged for a full session timeout. KIP-848 sends it only once; if the member
   * had abandoned that request, its partitions would never be consumed.
   */
  shouldResendAssignment(groupId: string, memberId: string, sessionTimeoutMs: number): boolean {
    const assignmentSentMs = this.#groups.get(groupId)?.get(memberId)?.assignmentSentMs;
    return assignmentSentMs !== undefined && this.context.now().monotonicMs - assignmentSentMs >= sessionTimeoutMs;
  }

  /**
   * Called when the write that removes `member` has completed or failed. `present` is the member that now has its id.
   */
  onFenceSettled(
    groupId: string,
    memberId: string,
    { member, present }: { member: object; present: object | undefined },
  ): void {
    if (present === undefined) this.cancelAll(groupId, memberId);
    // Another member may have joined with the same id in the meantime, and must not be fenced.
    if (present !== member) return;
    // Every member needs a running session timeout: only a heartbeat postpones it, while the other can be cancelled.
    const { session, step } = this.#of(groupId, memberId);
    this.#set(session.isSet ? step : session, RETRY_MS);
  }

  /** Cancels the timeouts of a removed member. */
  cancelAll(groupId: string, memberId: string): void {
    const members = this.#groups.get(groupId);
    const known = members?.get(memberId);
    if (members === undefined || known === undefined) return;
    this.context.deadlines.clear(known.session);
    this.context.deadlines.clear(known.step);
    members.delete(memberId);
    if (members.size === 0) this.#groups.delete(groupId);
  }

  #set(deadline: Deadline, timeoutMs: number): void {
    this.context.deadlines.set(deadline, this.context.now().monotonicMs + timeoutMs);
  }

  #of(groupId: string, memberId: string): Deadlines {
    const members = this.#groups.get(groupId) ?? new Map<string, Deadlines>();
    this.#groups.set(groupId, members);
    const known = members.get(memberId) ?? {
      session: new Deadline(() => this.onEnd(groupId, memberId, 'session timeout expired')),
      step: new Deadline(() => this.onEnd(groupId, memberId, 'rebalance timeout expired')),
    };
    members.set(memberId, known);
    return known;
  }
}
