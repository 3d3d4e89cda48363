import type { GroupProtocol } from '@milena/group-metadata';
import type { Deadline } from '../deadlines';
import type { GroupState } from '../group-views';
import type { GroupMember } from './group-member';
import { subscribedTopics } from './subscribed-topics';

/** The join and sync timeouts of a classic group's rebalance. */
export interface GroupDeadlines {
  /** When it expires, the next generation is formed without the members that have not rejoined. */
  readonly join: Deadline;
  /** When it expires, members that have not sent SyncGroup are removed. */
  readonly sync: Deadline;
}

/** State of the initial rebalance delay, during which a previously empty group waits for more members. */
export interface InitialRebalanceDelay {
  /** The current delay. */
  readonly delayMs: number;
  /** How much longer the delay may be extended. */
  readonly remainingMs: number;
  /** Whether a member joined since the delay was last extended. */
  readonly hasGrown: boolean;
}

/**
 * The coordinator's in-memory state of a classic group, both persisted and transient. Legal transitions:
 * - Empty -> PreparingRebalance -> CompletingRebalance -> Stable -> PreparingRebalance
 * - CompletingRebalance -> PreparingRebalance, PreparingRebalance -> Empty
 * - Empty -> Dead -> Empty (a failed deletion)
 *
 * Request validation and handling are not here, but in one file per request.
 */
export class ClassicGroup {
  state: GroupState = 'Empty';
  generationId = 0;
  /** Undefined until the first member joins, that is, for a group that only has committed offsets. */
  protocolType: string | undefined;
  /** The protocol selected for the current generation. */
  protocolName: string | undefined;
  leaderId: string | undefined;
  /** Wall-clock time of the last state change, in ms; -1 if unknown. */
  stateTimestamp = -1;
  /** Set during the initial rebalance delay (`group.initial.rebalance.delay.ms`). */
  gathering: InitialRebalanceDelay | undefined;
  /** The generation whose assignment is being written to the log. */
  assigningGeneration: number | undefined;
  /** Members by id, in join order. */
  readonly members = new Map<string, GroupMember>();
  /** Member ids issued with MEMBER_ID_REQUIRED whose clients have not rejoined yet (KIP-394), with their timeouts. */
  readonly pendingMembers = new Map<string, Deadline>();
  /** Member ids by instance id (KIP-345). */
  readonly staticMembers = new Map<string, string>();
  /** Members of the current generation that have not sent SyncGroup. */
  readonly pendingSync = new Set<string>();
  readonly #supporters = new Map<string, number>();
  #subscribedTopics: ReadonlySet<string> | undefined;

  constructor(
    readonly groupId: string,
    readonly deadlines: GroupDeadlines,
  ) {}

  /** Whether the group has no state beyond its committed offsets, and so can be evicted from memory. */
  get isVacant(): boolean {
    return (
      this.state === 'Empty' &&
      this.generationId === 0 &&
      this.protocolType === undefined &&
      this.members.size === 0 &&
      this.pendingMembers.size === 0
    );
  }

  /** Whether all members have rejoined and no pending member is outstanding. */
  get hasAllMembersJoined(): boolean {
    if (this.pendingMembers.size > 0) return false;
    for (const member of this.members.values()) if (member.awaitingJoin === undefined) return false;
    return true;
  }

  get awaitingJoinCount(): number {
    let count = 0;
    for (const member of this.members.values()) if (member.awaitingJoin !== undefined) count += 1;
    return count;
  }

  /** The largest rebalance timeout of any member. */
  get rebalanceTimeoutMs(): number {
    let longest = 0;
    for (const { traits } of this.members.values()) longest = Math.max(longest, traits.rebalanceTimeoutMs);
    return longest;
  }

  /** Topics that the current generation subscribes to; undefined if the member metadata cannot be parsed. */
  get subscribedTopics(): ReadonlySet<string> | undefined {
    return this.#subscribedTopics;
  }

  /**
   * Whether a member may subscribe to the topic. As in Kafka, that holds for every topic while the subscriptions are
   * unknown: before the first generation, or if one cannot be parsed.
   */
  isSubscribedTo(topic: string): boolean {
    return this.members.size > 0 && (this.#subscribedTopics?.has(topic) ?? true);
  }

  transitionTo(state: GroupState, wallMs: number): void {
    this.state = state;
    this.stateTimestamp = wallMs;
  }

  add(member: GroupMember, protocolType: string): void {
    if (this.members.size === 0) this.protocolType = protocolType;
    this.members.set(member.memberId, member);
    this.pendingMembers.delete(member.memberId);
    if (member.groupInstanceId !== undefined) this.staticMembers.set(member.groupInstanceId, member.memberId);
    this.leaderId ??= member.memberId;
    this.#countProtocols(member, 1);
  }

  remove(member: GroupMember): void {
    if (!this.members.delete(member.memberId)) return;
    const { groupInstanceId, memberId } = member;
    if (groupInstanceId !== undefined && this.staticMembers.get(groupInstanceId) === memberId) {
      this.staticMembers.delete(groupInstanceId);
    }
    this.pendingSync.delete(memberId);
    if (this.leaderId === memberId) this.leaderId = this.members.keys().next().value;
    this.#countProtocols(member, -1);
  }

  /** Replaces a static member with its new incarnation, preserving join order and group leadership. */
  replace(former: GroupMember, member: GroupMember): void {
    const others = [...this.members.values()];
    this.members.clear();
    for (const other of others) {
      const next = other === former ? member : other;
      this.members.set(next.memberId, next);
    }
    this.#countProtocols(former, -1);
    this.#countProtocols(member, 1);
    if (member.groupInstanceId !== undefined) this.staticMembers.set(member.groupInstanceId, member.memberId);
    if (this.pendingSync.delete(former.memberId)) this.pendingSync.add(member.memberId);
    if (this.leaderId === former.memberId) this.leaderId = member.memberId;
  }

  updateAttributes(member: GroupMember, traits: GroupMember['traits']): void {
    this.#countProtocols(member, -1);
    member.traits = traits;
    this.#countProtocols(member, 1);
  }

  /** Whether a member with these protocols may join: at least one protocol must be supported by all members. */
  supports(protocolType: string, protocols: readonly GroupProtocol[]): boolean {
    if (!namesProtocol({ protocolType, protocols })) return false;
    if (this.members.size === 0) return true;
    return protocolType === this.protocolType && protocols.some(({ name }) => this.#isCommon(name));
  }

  /** Selects, among the protocols that all members support, the one most prefer. Ties go to the earliest voter. */
  selectProtocol(): string | undefined {
    const votes = new Map<string, number>();
    for (const { traits } of this.members.values()) {
      const vote = traits.protocols.find(({ name }) => this.#isCommon(name))?.name;
      if (vote !== undefined) votes.set(vote, (votes.get(vote) ?? 0) + 1);
    }
    let chosen: string | undefined;
    for (const [name, count] of votes) if (chosen === undefined || count > (votes.get(chosen) ?? 0)) chosen = name;
    return chosen;
  }

  /** Recomputes the subscribed topics from the members of the current generation. */
  updateSubscribedTopics(): void {
    this.#subscribedTopics = subscribedTopics(this);
  }

  #isCommon(protocol: string): boolean {
    return this.#supporters.get(protocol) === this.members.size;
  }

  #countProtocols({ traits }: GroupMember, amount: 1 | -1): void {
    for (const name of new Set(traits.protocols.map((protocol) => protocol.name))) {
      const count = (this.#supporters.get(name) ?? 0) + amount;
      if (count === 0) this.#supporters.delete(name);
      else this.#supporters.set(name, count);
    }
  }
}

/** Whether a joining member has a protocol type and at least one protocol, which even an empty group requires. */
export function namesProtocol(member: {
  readonly protocolType: string;
  readonly protocols: readonly GroupProtocol[];
}): boolean {
  return member.protocolType !== '' && member.protocols.length > 0;
}
