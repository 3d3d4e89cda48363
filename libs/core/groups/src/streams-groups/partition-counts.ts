import { sourcesOf, type CopartitionGroup, type Subtopology, type Topology } from '@milena/group-metadata';
import { failure, success, type Result } from '@milena/model';
import type { TopicsView } from '../topics-view';
import { summary, type StreamsStatus } from './streams-status';

/** The partition counts of a topology's internal topics, or the status that reports a copartitioning mismatch. */
export type PartitionCounts =
  { readonly counts: ReadonlyMap<string, number>; readonly problem?: undefined } | { readonly problem: StreamsStatus };

/**
 * Computes the partition counts of a topology's internal topics. A repartition topic gets the count of the largest
 * input topic of its writers, unless it specifies one or is copartitioned. A changelog gets one partition per task. All
 * source topics must exist. Returns STREAMS_INVALID_TOPOLOGY if the counts cannot be determined.
 */
export function partitionCounts(topology: Topology, topics: TopicsView): Result<PartitionCounts> {
  const { subtopologies } = topology;
  const decided = repartitionCounts(subtopologies, topics);
  if (!decided.ok) return decided;
  const counts = decided.value;
  const countOf = (name: string): number => topics.byName(name)?.partitionCount ?? counts.get(name) ?? 0;
  const fixed = new Set(
    subtopologies.flatMap(({ repartitionSourceTopics }) =>
      repartitionSourceTopics.filter(({ partitions }) => partitions > 0).map(({ name }) => name),
    ),
  );
  for (const subtopology of subtopologies) {
    for (const group of subtopology.copartitionGroups) {
      const problem = alignGroup(namesOf(subtopology, group), { counts, fixed, countOf });
      if (problem !== undefined) return success({ problem });
    }
  }
  for (const subtopology of subtopologies) {
    const tasks = Math.max(0, ...[...sourcesOf(subtopology)].map(countOf));
    if (tasks === 0)
      return failure('STREAMS_INVALID_TOPOLOGY', `Subtopology ${subtopology.subtopologyId} has no source topics.`);
    for (const { name } of subtopology.stateChangelogTopics) counts.set(name, tasks);
  }
  return success({ counts });
}

/** Computes the partition counts of repartition topics. Each round resolves those whose upstream counts are known. */
function repartitionCounts(subtopologies: readonly Subtopology[], topics: TopicsView): Result<Map<string, number>> {
  const counts = new Map<string, number>();
  for (const { repartitionSourceTopics } of subtopologies)
    for (const { name, partitions } of repartitionSourceTopics) if (partitions > 0) counts.set(name, partitions);
  let waiting = subtopologies.filter(({ repartitionSinkTopics }) => repartitionSinkTopics.length > 0);
  while (waiting.length > 0) {
    const left = waiting.filter((subtopology) => {
      const known = [...sourcesOf(subtopology)].map((name) => counts.get(name) ?? topics.byName(name)?.partitionCount);
      const most = Math.max(0, ...known.map((count) => count ?? 0));
      if (most === 0) return true;
      for (const name of subtopology.repartitionSinkTopics) if (!counts.has(name)) counts.set(name, most);
      return false;
    });
    if (left.length === waiting.length)
      return failure(
        'STREAMS_INVALID_TOPOLOGY',
        'Cannot compute partition counts: the repartition topics form a cycle.',
      );
    waiting = left;
  }
  const unwritten = subtopologies.flatMap(({ repartitionSourceTopics }) =>
    repartitionSourceTopics.filter(({ name }) => !counts.has(name)).map(({ name }) => name),
  );
  if (unwritten.length === 0) return success(counts);
  return failure('STREAMS_INVALID_TOPOLOGY', `No subtopology writes to the repartition topics ${summary(unwritten)}.`);
}

interface Counting {
  readonly counts: Map<string, number>;
  /** Repartition topics with an explicit partition count. */
  readonly fixed: ReadonlySet<string>;
  countOf(name: string): number;
}

/** Gives the repartition topics of a copartition group a common partition count, or reports a mismatch. */
function alignGroup(names: readonly string[], { counts, fixed, countOf }: Counting): StreamsStatus | undefined {
  const decidable = names.filter((name) => counts.has(name));
  const settled = names.filter((name) => !counts.has(name) || fixed.has(name));
  const needed = settled.length > 0 ? settled.map(countOf) : [Math.max(0, ...decidable.map(countOf))];
  const [count = 0] = needed;
  if (needed.some((each) => each !== count)) {
    const listed = settled.map((name) => `${name}=${countOf(name)}`).sort();
    const detail = `Following topics do not have the same number of partitions: [{${listed.join(', ')}}]`;
    return { code: 'INCORRECTLY_PARTITIONED_TOPICS', detail };
  }
  for (const name of decidable) counts.set(name, count);
  return undefined;
}

function namesOf(subtopology: Subtopology, group: CopartitionGroup): readonly string[] {
  const { sourceTopics, repartitionSourceTopics } = subtopology;
  return [
    ...group.sourceTopics.flatMap((index) => sourceTopics[index] ?? []),
    ...group.repartitionSourceTopics.flatMap((index) => repartitionSourceTopics[index]?.name ?? []),
  ];
}
