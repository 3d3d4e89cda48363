import type { ConsumerMember } from '@milena/group-metadata';
import type { GroupEdit } from './group-edit';
import { assignorOf } from './target-assignment';

/**
 * Updates a member's metadata. Bumps the group epoch if the subscription, the assignor or the subscribed topics'
 * metadata changed.
 */
export function changeMember(edit: GroupEdit, memberId: string, member: ConsumerMember): void {
  const { group, around } = edit;
  const before = group.members.get(memberId);
  if (before === undefined || !isSameMember(before, member)) edit.writeMember(memberId, member);
  const formerPattern = before?.topicPattern ?? '';
  if (formerPattern !== member.topicPattern) deleteUnusedPatterns(edit);
  const { assignors } = around.settings;
  // An unresolved pattern matches nothing yet. The epoch is bumped when it is resolved.
  const knowsPattern = member.topicPattern === '' || edit.group.patterns.has(member.topicPattern);
  const readsOthers =
    !haveSame(before?.topicNames ?? [], member.topicNames) ||
    (formerPattern !== member.topicPattern && (knowsPattern || formerPattern !== ''));
  const wishesOtherwise = before !== undefined && before.serverAssignor !== member.serverAssignor;
  const sharesOtherwise = wishesOtherwise && assignorOf(group, assignors) !== assignorOf(edit.group, assignors);
  if (readsOthers || sharesOtherwise || edit.topicsHash() !== group.topicsHash) edit.bumpEpoch();
}

/** Writes tombstones for resolved patterns that no member subscribes to any more. */
export function deleteUnusedPatterns(edit: GroupEdit): void {
  const { members, patterns } = edit.group;
  if (patterns.isEmpty()) return;
  const used = new Set([...members.values()].map(({ topicPattern }) => topicPattern));
  for (const pattern of patterns.keys()) {
    if (!used.has(pattern)) edit.write({ type: 'ConsumerGroupPattern', pattern, value: undefined });
  }
}

function isSameMember(left: ConsumerMember, right: ConsumerMember): boolean {
  const { topicNames, classic, ...others } = left;
  const isSame = Object.entries(others).every(([name, value]) => right[name as keyof typeof others] === value);
  const hasMore = Object.keys(right).length > Object.keys(left).length;
  return isSame && !hasMore && haveSame(topicNames, right.topicNames) && isSameClassic(classic, right.classic);
}

function isSameClassic(left: ConsumerMember['classic'], right: ConsumerMember['classic']): boolean {
  if (left === undefined || right === undefined) return left === right;
  return (
    left.sessionTimeoutMs === right.sessionTimeoutMs &&
    left.protocols.length === right.protocols.length &&
    left.protocols.every(({ name, metadata }, index) => {
      const other = right.protocols[index];
      return other?.name === name && other.metadata.equals(metadata);
    })
  );
}

function haveSame(left: readonly string[], right: readonly string[]): boolean {
  if (left === right) return true;
  const names = new Set(left);
  return names.size === new Set(right).size && right.every((name) => names.has(name));
}
