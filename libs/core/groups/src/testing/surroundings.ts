import type {
  ConsumerGroupSettings,
  ConsumerGroupTimes,
  ShareGroupSettings,
  StreamsGroupSettings,
  StreamsGroupTimes,
} from '../group-settings';
import type { KnownTopic, TopicsView } from '../topics-view';

/** Kafka's defaults. */
export const CONSUMER_GROUPS: ConsumerGroupSettings = {
  membersMax: 1_000,
  assignors: ['uniform', 'range'],
  canUpgrade: true,
  canDowngrade: true,
  patternRefreshMs: 600_000,
};

/** Short ones; partitions are shared at once. */
export const CONSUMER_TIMES: ConsumerGroupTimes = {
  sessionTimeoutMs: 10_000,
  heartbeatIntervalMs: 1_000,
  assignmentIntervalMs: 0,
};

/** The same of share groups. */
export const SHARE_SETTINGS: ShareGroupSettings = { ...CONSUMER_TIMES, membersMax: 3 };

/** Kafka's default is without a limit. */
export const STREAMS_GROUPS: StreamsGroupSettings = { membersMax: 1_000 };

/** The same times; nobody waits for others. */
export const STREAMS_TIMES: StreamsGroupTimes = {
  ...CONSUMER_TIMES,
  initialRebalanceDelayMs: 0,
  standbyReplicas: 0,
  requiredTags: [],
};

/** Topics by name, each with its partition count; `t` has the id `T...`. */
export function topicsView(counts: ReadonlyMap<string, number>, version: number): TopicsView {
  const known = new Map<string, KnownTopic>();
  for (const [name, partitionCount] of counts) {
    const topic = { id: topicId(name), name, partitionCount };
    known.set(name, topic).set(topic.id, topic);
  }
  return {
    version,
    lastChangeVersion: version,
    byName: (name) => known.get(name),
    byId: (id) => known.get(id),
    names: () => counts.keys(),
  };
}

/** A cluster without topics. */
export const NO_TOPICS = topicsView(new Map(), 0);

/** The id of a topic: its name, made as long as an id is. */
export function topicId(name: string): string {
  return `${name.replaceAll('.', '-')}${'A'.repeat(22)}`.slice(0, 22);
}
