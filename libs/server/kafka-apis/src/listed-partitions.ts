import type { Partitions } from '@milena/group-metadata';

/** Partitions as answers to members list them, in order. */
export function listedPartitions(partitions: Partitions) {
  return [...partitions].map(([topicId, ofTopic]) => ({
    topicId,
    partitions: [...ofTopic].sort((left, right) => left - right),
  }));
}
