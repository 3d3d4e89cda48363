import { internalTopicsOf, sourcesOf, type InternalTopic, type Topology } from '@milena/group-metadata';
import { success, type Result } from '@milena/model';
import { hashOfTopics } from '../consumer-groups/subscriptions';
import type { TopicsView } from '../topics-view';
import { partitionCounts } from './partition-counts';
import { summary, type StreamsStatus } from './streams-status';

/** A subtopology resolved against the cluster's topics. */
export interface ConfiguredSubtopology {
  readonly taskCount: number;
  /** Whether the subtopology has state stores, and so can have standby tasks. */
  readonly isStateful: boolean;
  readonly sources: readonly string[];
}

/** A topology resolved against the cluster's topics. */
export interface ConfiguredTopology {
  /** Hash of the ids and partition counts of the required topics that exist. */
  readonly topicsHash: number;
  /** Why tasks cannot be assigned yet; undefined if all topics exist with the right partition counts. */
  readonly problem: StreamsStatus | undefined;
  /** Subtopologies by id. Empty if source topics are missing or topics are incorrectly partitioned. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology>;
  /** Internal topics that must be created before tasks can be assigned, with their partition counts. */
  readonly missing: readonly InternalTopic[];
}

/**
 * Resolves a topology against the cluster's topics. Returns STREAMS_INVALID_TOPOLOGY if no set of topics could satisfy
 * it.
 */
export function configureTopology(topology: Topology, topics: TopicsView): Result<ConfiguredTopology> {
  const nothing = { topicsHash: hashOf(topology, topics), subtopologies: new Map<string, never>(), missing: [] };
  const absent = topology.subtopologies.flatMap(({ sourceTopics }) =>
    sourceTopics.filter((name) => topics.byName(name) === undefined),
  );
  if (absent.length > 0) {
    const problem = { code: 'MISSING_SOURCE_TOPICS', detail: `Source topics ${summary(absent)} are missing.` } as const;
    return success({ ...nothing, problem });
  }
  const counted = partitionCounts(topology, topics);
  if (!counted.ok) return counted;
  if (counted.value.problem !== undefined) return success({ ...nothing, problem: counted.value.problem });
  const { counts } = counted.value;
  const internal = new Map(
    [...internalTopicsOf(topology)].map((topic) => [topic.name, { ...topic, partitions: counts.get(topic.name) ?? 0 }]),
  );
  for (const { name, partitions } of internal.values()) {
    const found = topics.byName(name)?.partitionCount ?? partitions;
    if (found === partitions) continue;
    const detail = `Existing topic ${name} has different number of partitions: expected ${partitions}, found ${found}`;
    return success({ ...nothing, problem: { code: 'INCORRECTLY_PARTITIONED_TOPICS', detail } });
  }
  const missing = [...internal.values()].filter(({ name }) => topics.byName(name) === undefined);
  const detail = `Internal topics are missing: ${summary(missing.map(({ name }) => name))}`;
  return success({
    ...nothing,
    problem: missing.length === 0 ? undefined : { code: 'MISSING_INTERNAL_TOPICS', detail },
    missing,
    subtopologies: new Map(
      topology.subtopologies.map((subtopology) => {
        const sources = [...sourcesOf(subtopology)];
        const taskCount = Math.max(
          ...sources.map((name) => counts.get(name) ?? topics.byName(name)?.partitionCount ?? 0),
        );
        const isStateful = subtopology.stateChangelogTopics.length > 0;
        return [subtopology.subtopologyId, { taskCount, isStateful, sources }];
      }),
    ),
  });
}

function hashOf(topology: Topology, topics: TopicsView): number {
  const names = new Set([...topology.subtopologies.flatMap(({ sourceTopics }) => sourceTopics)]);
  for (const { name } of internalTopicsOf(topology)) names.add(name);
  return hashOfTopics([...names].sort().flatMap((name) => topics.byName(name) ?? []));
}

/**
 * Caches each group's configured topology until the topology or the cluster metadata changes. Every heartbeat needs it.
 */
export class ConfiguredTopologies {
  readonly #known = new Map<string, { topology: Topology; version: number; found: Result<ConfiguredTopology> }>();

  configured(groupId: string, topology: Topology, topics: TopicsView): Result<ConfiguredTopology> {
    const known = this.#known.get(groupId);
    const { version } = topics;
    if (known?.topology === topology && known.version === version) return known.found;
    const found = configureTopology(topology, topics);
    this.#known.set(groupId, { topology, version, found });
    return found;
  }

  forget(groupId: string): void {
    this.#known.delete(groupId);
  }
}
