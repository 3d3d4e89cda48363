import type { ConsumerGroup, ConsumerMember } from '@milena/group-metadata';
import type { Uuid } from '@milena/model';
import type { KnownTopic, TopicsView } from '../topics-view';

/**
 * Iterates over the topic names that a member subscribes to, existing or not. An unresolved pattern contributes none.
 */
function* topicNamesOf(
  { patterns }: Pick<ConsumerGroup, 'patterns'>,
  { topicNames, topicPattern }: ConsumerMember,
): Iterable<string> {
  yield* topicNames;
  if (topicPattern !== '') yield* patterns.get(topicPattern)?.topics ?? [];
}

/** Returns the ids of the existing topics that a member subscribes to. */
export function topicIdsOf(
  group: Pick<ConsumerGroup, 'patterns'>,
  member: ConsumerMember,
  topics: TopicsView,
): ReadonlySet<Uuid> {
  const ids = new Set<Uuid>();
  for (const name of topicNamesOf(group, member)) {
    const topic = topics.byName(name);
    if (topic !== undefined) ids.add(topic.id);
  }
  return ids;
}

/** Returns the topic names that any member subscribes to. */
export function subscribedNames(group: Pick<ConsumerGroup, 'members' | 'patterns'>): ReadonlySet<string> {
  const names = new Set<string>();
  for (const member of group.members.values()) for (const name of topicNamesOf(group, member)) names.add(name);
  return names;
}

/** A cached hash and the inputs it was computed from. */
interface Hashed {
  readonly members: ConsumerGroup['members'];
  readonly patterns: ConsumerGroup['patterns'];
  readonly version: number;
  readonly hash: number;
}

/**
 * Caches a hash of each group's subscribed topics, to detect metadata changes. Recomputes it only when an input
 * changed.
 */
export class TopicsHashes {
  readonly #known = new Map<string, Hashed>();

  /** Returns the hash of the ids and partition counts of the group's subscribed topics; 0 if none exists. */
  hash(groupId: string, { members, patterns }: ConsumerGroup, topics: TopicsView): number {
    const known = this.#known.get(groupId);
    const { version } = topics;
    if (known?.members === members && known.patterns === patterns && known.version === version) return known.hash;
    const read = [...subscribedNames({ members, patterns })].sort().flatMap((name) => topics.byName(name) ?? []);
    const hash = hashOfTopics(read);
    this.#known.set(groupId, { members, patterns, version, hash });
    return hash;
  }

  forget(groupId: string): void {
    this.#known.delete(groupId);
  }
}

/**
 * Hashes topic ids and partition counts to 53 bits; 0 for no topics. Two FNV-1a passes with different seeds and
 * multipliers.
 */
export function hashOfTopics(topics: readonly KnownTopic[]): number {
  if (topics.length === 0) return 0;
  let low = 0x811c9dc5;
  let high = 0x9e3779b9;
  for (const { id, partitionCount } of topics) {
    for (const unit of `${id}${partitionCount};`) {
      const code = unit.charCodeAt(0);
      low = Math.imul(low ^ code, 0x01000193);
      high = Math.imul(high ^ code, 0x85ebca6b) ^ (high >>> 13);
    }
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}
