import type {
  ConsumerGroupSettings,
  ConsumerGroupTimes,
  ShareGroupSettings,
  StreamsGroupSettings,
  StreamsGroupTimes,
} from '../group-settings';
import type { KnownTopic, TopicsView } from '../topics-view';

/** Consumer group settings for tests, based on Kafka's defaults. */
export const CONSUMER_GROUPS: ConsumerGroupSettings = {
  membersMax: 1_000,
  assignors: ['uniform', 'range'],
  canUpgrade: true,
  canDowngrade: true,
  patternRefreshMs: 600_000,
};

/** Short consumer group timeouts for tests, with no assignment interval. */
export const CONSUMER_TIMES: ConsumerGroupTimes = {
  sessionTimeoutMs: 10_000,
  heartbeatIntervalMs: 1_000,
  assignmentIntervalMs: 0,
};

/** Share group settings for tests: short timeouts and at most three members. */
export const SHARE_SETTINGS: ShareGroupSettings = { ...CONSUMER_TIMES, membersMax: 3 };

/** Streams group settings for tests. Kafka's default size is unlimited. */
export const STREAMS_GROUPS: StreamsGroupSettings = { membersMax: 1_000 };

/** Short streams group timeouts for tests, with no initial rebalance delay. */
export const STREAMS_TIMES: StreamsGroupTimes = {
  ...CONSUMER_TIMES,
  initialRebalanceDelayMs: 0,
  standbyReplicas: 0,
  requiredTags: [],
};

/** Builds a `TopicsView` from partition counts by topic name, with ids from `topicId`. */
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
    truncationEpoch: () => undefined,
  };
}

/** A cluster without topics. */
export const NO_TOPICS = topicsView(new Map(), 0);

/** Derives a topic id by padding the topic name to 22 characters. */
export function topicId(name: string): string {
  return `${name.replaceAll('.', '-')}${'A'.repeat(22)}`.slice(0, 22);
}
