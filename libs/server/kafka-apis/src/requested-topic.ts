import type { MetadataImage, TopicImage } from '@milena/metadata';
import { failure, success, type Result, type Uuid } from '@milena/model';

/** How a request refers to a topic: by id in versions that have topic ids (KIP-516), otherwise by name. */
export type TopicNaming = { readonly name: string } | { readonly topicId: Uuid };

/**
 * Looks up a requested topic and checks that it has the partition. Fails with UNKNOWN_TOPIC_ID or
 * UNKNOWN_TOPIC_OR_PARTITION; both are retriable, because this broker's metadata image may be stale.
 */
export function requestedPartition(image: MetadataImage, naming: TopicNaming, partition: number): Result<TopicImage> {
  const topic = 'name' in naming ? image.topicByName(naming.name) : image.topicById(naming.topicId);
  if (topic === undefined) return unknownTopic(naming);
  if (topic.partition(partition) !== undefined) return success(topic);
  return failure('UNKNOWN_TOPIC_OR_PARTITION', `topic '${topic.name}' has no partition ${partition}`);
}

function unknownTopic(naming: TopicNaming): Result<never> {
  return 'name' in naming
    ? failure('UNKNOWN_TOPIC_OR_PARTITION', `topic '${naming.name}' does not exist`)
    : failure('UNKNOWN_TOPIC_ID', `topic id ${naming.topicId} does not exist`);
}
