import { sourcesOf, tasksOf, type Partitions, type StreamsGroup, type Topology } from '@milena/group-metadata';
import type { TopicsView } from '../topics-view';
import type { EndpointPartitions, ReadPartitions } from './streams-heartbeat';

/** What can be asked of each member that answers interactive queries: the partitions that its tasks read. */
export function endpointsOf(
  { members, positions, topology }: StreamsGroup,
  topics: TopicsView,
): readonly EndpointPartitions[] {
  return [...members].flatMap(([memberId, { userEndpoint }]) => {
    const position = positions.get(memberId);
    if (userEndpoint === undefined || position === undefined || topology === undefined) return [];
    const { active, standby, warmup } = tasksOf(position.assigned);
    const copies = [standby, warmup].flatMap((tasks) => readBy(tasks, topology, topics));
    return [{ endpoint: userEndpoint, active: readBy(active, topology, topics), standby: copies }];
  });
}

/** The partitions that tasks read. */
export function readBy(tasks: Partitions, { subtopologies }: Topology, topics: TopicsView): readonly ReadPartitions[] {
  return subtopologies.flatMap((subtopology) => {
    const partitions = [...(tasks.get(subtopology.subtopologyId) ?? [])].sort((left, right) => left - right);
    return [...sourcesOf(subtopology)].flatMap((topic) => {
      const count = topics.byName(topic)?.partitionCount ?? 0;
      const existing = partitions.filter((partition) => partition < count);
      return existing.length === 0 ? [] : [{ topic, partitions: existing }];
    });
  });
}
