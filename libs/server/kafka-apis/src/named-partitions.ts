import { encodePartitions, type Partitions } from '@milena/group-metadata';
import type { MetadataImage } from '@milena/metadata';

/** Adds topic names to an assignment, and drops topics that no longer exist. */
export function namedPartitions(partitions: Partitions, image: MetadataImage) {
  return encodePartitions(partitions).flatMap((listed) => {
    const topicName = image.topicById(listed.topicId)?.name;
    return topicName === undefined ? [] : [{ ...listed, topicName }];
  });
}
