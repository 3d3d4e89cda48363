import type { ConsumerGroup, ConsumerMember } from '@milena/group-metadata';
import type { Uuid } from '@milena/model';
import type { KnownTopic, TopicsView } from '../topics-view';

/** Names of topics that a member reads, whether they exist or not. A pattern that has not been looked up means none yet. */
export function* topicNamesOf(
  { patterns }: Pick<ConsumerGroup, 'patterns'>,
  { topicNames, topicPattern }: ConsumerMember,
): Iterable<string> {
  yield* topicNames;
  if (topicPattern !== '') yield* patterns.get(topicPattern)?.topics ?? [];
}

/** Ids of the topics that a member reads and that exist. */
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

/** Names of topics that any member reads. */
export function subscribedNames(group: Pick<ConsumerGroup, 'members' | 'patterns'>): ReadonlySet<string> {
  const names = new Set<string>();
  for (const member of group.members.values()) for (const name of topicNamesOf(group, member)) names.add(name);
  return names;
}

/** What a hash was made of. */
interface Hashed {
  readonly members: ConsumerGroup['members'];
  readonly patterns: ConsumerGroup['patterns'];
  readonly version: number;
  readonly hash: number;
}

/** Tells groups whose topics changed: a hash over those that members read, made anew only when something changed at all. */
export class TopicsHashes {
  readonly #known = new Map<string, Hashed>();

  /** Of the topics that members read: which exist, and with how many partitions. 0 for none. */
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

/** Tells topics with their numbers of partitions from others; 0 for none. 53 bits: two rounds of FNV-1a that begin and multiply differently. */
export function hashOfTopics(topics: readonly KnownTopic[]): number {
  if (topics.length === 0) return 0;
  let [low, high] = [0x811c9dc5, 0x9e3779b9];
  for (const { id, partitionCount } of topics) {
    for (const unit of `${id}${partitionCount};`) {
      const code = unit.charCodeAt(0);
      low = Math.imul(low ^ code, 0x01000193);
      high = Math.imul(high ^ code, 0x85ebca6b) ^ (high >>> 13);
    }
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}
