import { sourcesOf, tasksOf, type Partitions, type StreamsGroup, type Topology } from '@milena/group-metadata';
import type { TopicPartitions } from '@milena/model';
import type { TopicsView } from '../topics-view';
import type { EndpointPartitions } from './streams-heartbeat';

/** Returns the input partitions of each member that has an interactive query endpoint. */
export function endpointsOf(
  { members, positions, topology }: StreamsGroup,
  topics: TopicsView,
): readonly EndpointPartitions[] {
  return [...members].flatMap(([memberId, { userEndpoint }]) => {
    const position = positions.get(memberId);
    if (userEndpoint === undefined || position === undefined || topology === undefined) return [];
    const { active, standby, warmup } = tasksOf(position.assigned);
    const copies = [standby, warmup].flatMap((tasks) => inputPartitionsOf(tasks, topology, topics));
    return [{ endpoint: userEndpoint, active: inputPartitionsOf(active, topology, topics), standby: copies }];
  });
}

/** Returns the input partitions of the given tasks. */
export function inputPartitionsOf(
  tasks: Partitions,
  { subtopologies }: Topology,
  topics: TopicsView,
): readonly TopicPartitions[] {
  return subtopologies.flatMap((subtopology) => {
    const partitions = [...(tasks.get(subtopology.subtopologyId) ?? [])].sort((left, right) => left - right);
    return [...sourcesOf(subtopology)].flatMap((topic) => {
      const count = topics.byName(topic)?.partitionCount ?? 0;
      const existing = partitions.filter((partition) => partition < count);
      return existing.length === 0 ? [] : [{ topic, partitions: existing }];
    });
  });
}
