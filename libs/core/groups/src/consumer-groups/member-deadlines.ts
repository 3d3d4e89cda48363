import { Deadline } from '../deadlines';
import type { GroupContext } from '../group-context';

/** Until a member that could not be taken out is given up again. */
const RETRY_MS = 500;

/** The two times within which a member has to be heard of. */
interface Deadlines {
  /** Its session ends. */
  readonly session: Deadline;
  /** It has not let go of partitions, joined again or asked for its assignment. */
  readonly step: Deadline;
  /** When it was last told an assignment of which it has not said yet that it has it; monotonic. */
  toldAtMs?: number;
}

/** Until when members of groups of the KIP-848 protocol may be silent. Known to the present coordinator only. */
export class MemberDeadlines {
  readonly #groups = new Map<string, Map<string, Deadlines>>();

  constructor(
    private readonly context: GroupContext,
    private readonly onEnd: (groupId: string, memberId: string, why: string) => void,
  ) {}

  /** Groups with members. */
  get groupCount(): number {
    return this.#groups.size;
  }

  /** The member is alive: its session begins anew. */
  isAlive(groupId: string, memberId: string, timeoutMs: number): void {
    this.#set(this.#of(groupId, memberId).session, timeoutMs);
  }

  /** The member has to take its next step. One that was told so before has no more time, unless it is another step. */
  hasToMove(
    groupId: string,
    memberId: string,
    { timeoutMs, isNewStep }: { timeoutMs: number; isNewStep: boolean },
  ): void {
    const { step } = this.#of(groupId, memberId);
    if (isNewStep || !step.isSet) this.#set(step, timeoutMs);
  }

  /** The member has taken its step. */
  hasMoved(groupId: string, memberId: string): void {
    const step = this.#groups.get(groupId)?.get(memberId)?.step;
    if (step !== undefined) this.context.deadlines.clear(step);
  }

  /** A member was answered: it was told its assignment, it has said that it has it, or neither. */
  wasAnswered(groupId: string, memberId: string, { isTold, hasIt }: { isTold: boolean; hasIt: boolean }): void {
    const member = this.#of(groupId, memberId);
    if (hasIt) delete member.toldAtMs;
    else if (isTold) member.toldAtMs = this.context.now().monotonicMs;
  }

  /**
   * Whether the member has not confirmed its assignment for a whole session. KIP-848 tells it once, and that answer may have gone to
   * a request which the member had given up: nobody would read those partitions.
   */
  needsReminder(groupId: string, memberId: string, sessionTimeoutMs: number): boolean {
    const toldAtMs = this.#groups.get(groupId)?.get(memberId)?.toldAtMs;
    return toldAtMs !== undefined && this.context.now().monotonicMs - toldAtMs >= sessionTimeoutMs;
  }

  /** The end of `member` was written, or could not be; `present` is who has its id now. */
  wasGivenUp(
    groupId: string,
    memberId: string,
    { member, present }: { member: object; present: object | undefined },
  ): void {
    if (present === undefined) this.forget(groupId, memberId);
    // Another one with its id may have joined meanwhile, and is nobody to be given up.
    if (present !== member) return;
    // No member is left without an end of its session: nothing but a sign of life puts that off, while a step may be taken.
    const { session, step } = this.#of(groupId, memberId);
    this.#set(session.isSet ? step : session, RETRY_MS);
  }

  /** The member is gone. */
  forget(groupId: string, memberId: string): void {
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
      session: new Deadline(() => this.onEnd(groupId, memberId, 'its session ended')),
      step: new Deadline(() => this.onEnd(groupId, memberId, 'it did not follow the group in time')),
    };
    members.set(memberId, known);
    return known;
  }
}
