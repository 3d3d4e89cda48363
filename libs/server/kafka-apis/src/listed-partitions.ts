import type { Partitions } from '@milena/group-metadata';

/** Converts an assignment to the list used in responses, with the partitions of each topic sorted. */
export function listedPartitions(partitions: Partitions) {
  return [...partitions].map(([topicId, ofTopic]) => ({
    topicId,
    partitions: [...ofTopic].sort((left, right) => left - right),
  }));
}
