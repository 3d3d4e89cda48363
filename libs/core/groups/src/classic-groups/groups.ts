import type { GroupContext } from '../group-context';
import type { ClassicGroup } from './classic-group';
import { removeMember, removePendingMember } from './membership';
import { loadedGroup, newGroup } from './new-group';

/** Maximum number of groups that one coordinator holds in memory. Requests that would create more are rejected. */
export const GROUPS_MAX = 100_000;

/** The classic groups in a coordinator's memory: those with members or other state that is not persisted. */
export class Groups {
  readonly #known = new Map<string, ClassicGroup>();

  constructor(private readonly context: GroupContext) {}

  get size(): number {
    return this.#known.size;
  }

  /** Loads the persisted classic groups. */
  load(): void {
    for (const [groupId, { metadata }] of this.context.image().entries()) {
      if (metadata !== undefined) this.#known.set(groupId, loadedGroup(this.context, groupId, metadata));
    }
  }

  /** Returns a classic group if it exists, even if it only has committed offsets. */
  find(groupId: string): ClassicGroup | undefined {
    const known = this.#known.get(groupId);
    if (known !== undefined) return known;
    const persisted = this.context.image().group(groupId);
    const isOther =
      persisted?.consumer !== undefined || persisted?.share !== undefined || persisted?.streams !== undefined;
    if (persisted === undefined || isOther) return undefined;
    if (persisted.metadata === undefined) return this.create(groupId);
    // The group has just been downgraded from the KIP-848 protocol.
    const group = loadedGroup(this.context, groupId, persisted.metadata);
    this.#known.set(groupId, group);
    return group;
  }

  /** Creates an empty group. The group must not exist yet. */
  create(groupId: string): ClassicGroup {
    const group = newGroup(this.context, groupId);
    this.#known.set(groupId, group);
    return group;
  }

  /** Evicts a group from memory if it has no state beyond its committed offsets. */
  releaseIfVacant(group: ClassicGroup): void {
    if (group.isVacant) this.#known.delete(group.groupId);
  }

  /** Evicts groups that became vacant between requests, and empty groups that have no persisted state. */
  releaseAbandoned(): void {
    for (const group of this.#known.values()) {
      const isEmpty = group.state === 'Empty' && group.pendingMembers.size === 0;
      const isPersisted = this.context.image().group(group.groupId) !== undefined;
      if (group.isVacant || (isEmpty && !isPersisted)) this.#known.delete(group.groupId);
    }
  }

  /** Removes a deleted group from memory. */
  drop(group: ClassicGroup): void {
    this.#known.delete(group.groupId);
  }

  /** Removes a group that was upgraded to the KIP-848 protocol. Pending requests get REBALANCE_IN_PROGRESS. */
  dissolve(group: ClassicGroup): void {
    this.context.outbox.report({ type: 'ended', groupId: group.groupId, outcome: 'converted' });
    for (const member of [...group.members.values()])
      removeMember(this.context, group, member, 'REBALANCE_IN_PROGRESS');
    for (const memberId of [...group.pendingMembers.keys()]) removePendingMember(this.context, group, memberId);
    this.context.deadlines.clear(group.deadlines.join);
    this.context.deadlines.clear(group.deadlines.sync);
    this.#known.delete(group.groupId);
  }

  /** All classic groups in memory. Groups that exist only in the image are not included. */
  known(): Iterable<ClassicGroup> {
    return this.#known.values();
  }
}
