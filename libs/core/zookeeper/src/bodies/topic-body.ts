import { MalformedInput } from '@milena/bytes';
import type { PartitionState } from '@milena/metadata';
import { isUuid, type Uuid } from '@milena/model';
import { jsonBody, listOf, mapOf, natural, optional, readJsonBody, text } from './json';

/** The replicas of a partition, including those that a reassignment is adding or removing. */
export type PartitionAssignment = Pick<PartitionState, 'replicas' | 'addingReplicas' | 'removingReplicas'>;

/** The content of /brokers/topics/T: topic id and replica assignment. */
export interface TopicBody {
  /** Topic id. Absent for topics created before Kafka 2.8. */
  readonly topicId: Uuid | undefined;
  /** Replica assignment, indexed by partition. */
  readonly assignment: readonly PartitionAssignment[];
}

/** Encodes /brokers/topics/T, version 3. */
export function topicBody({ topicId, assignment }: TopicBody): Buffer {
  const listed = (pick: (partition: PartitionAssignment) => readonly number[]): Record<string, readonly number[]> =>
    Object.fromEntries(
      assignment
        .map((partition, index) => [String(index), pick(partition)] as const)
        .filter(([, ids]) => ids.length > 0),
    );
  return jsonBody({
    removing_replicas: listed(({ removingReplicas }) => removingReplicas),
    partitions: listed(({ replicas }) => replicas),
    ...(topicId === undefined ? {} : { topic_id: topicId }),
    adding_replicas: listed(({ addingReplicas }) => addingReplicas),
    version: 3,
  });
}

/**
 * Parses /brokers/topics/T of any version. Version 1 has only replicas, 2 adds adding and removing replicas, 3 the
 * topic id. Throws MalformedInput, also if the partitions are not numbered consecutively from 0.
 */
export function readTopicBody(data: Buffer | undefined): TopicBody {
  const fields = readJsonBody(data);
  const topicId = optional(fields, 'topic_id', text);
  if (topicId !== undefined && !isUuid(topicId)) throw new MalformedInput('topic_id is not a UUID');
  const lists = (name: string) =>
    optional(fields, name, mapOf(listOf(natural))) ?? new Map<string, readonly number[]>();
  const partitions = lists('partitions');
  const adding = lists('adding_replicas');
  const removing = lists('removing_replicas');
  const assignment = Array.from({ length: partitions.size }, (_, index): PartitionAssignment => {
    const replicas = partitions.get(String(index));
    if (replicas === undefined) throw new MalformedInput(`partition ${index} is missing`);
    if (replicas.length === 0) throw new MalformedInput(`partition ${index} has no replicas`);
    const addingReplicas = adding.get(String(index)) ?? [];
    const removingReplicas = removing.get(String(index)) ?? [];
    return { replicas, addingReplicas, removingReplicas };
  });
  return { topicId, assignment };
}
