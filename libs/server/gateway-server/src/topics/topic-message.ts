import type { MessageInitShape } from '@bufbuild/protobuf';
import { mirrorLinkName, resourceId, topicName } from '@milena/admin-api';
import {
  isInternalTopic,
  isTieredTopic,
  reportedReplicationFactor,
  type MetadataImage,
  type TopicImage,
} from '@milena/metadata';
import { failure, success, type Failure, type Result } from '@milena/model';
import type { TopicSchema } from '@milena/proto/admin/topic';
import type { Access } from '@milena/security';
import { TOPIC_STATES } from '../mirror/mirror-states';

/** The fields of the admin API's Topic message. */
export type TopicMessage = MessageInitShape<typeof TopicSchema>;

/** Converts a topic of a metadata image to an admin API message. Its configs need DESCRIBE_CONFIGS on the topic. */
export function topicMessage(image: MetadataImage, topic: TopicImage, access: Access): TopicMessage {
  const { id, name, partitionCount } = topic;
  const mirror = image.mirrorTopic(id);
  const link = mirror && image.mirrorLink(mirror.linkId);
  return {
    name: topicName(name),
    uid: id,
    partitionCount,
    replicationFactor: reportedReplicationFactor(topic.partition(0)),
    configs: access.may('DESCRIBE_CONFIGS', 'TOPIC', name)
      ? Object.fromEntries(image.config({ type: 'TOPIC', name }))
      : {},
    internal: isInternalTopic(name),
    tiered: isTieredTopic(image, name),
    mirror: mirror && { mirrorLink: link ? mirrorLinkName(link.name) : '', state: TOPIC_STATES[mirror.state] },
  };
}

/** Looks up the topic with the resource name `name`. */
export function findTopic(image: MetadataImage, name: string): Result<TopicImage> {
  const id = resourceId(name);
  const topic = image.topicByName(id);
  if (topic !== undefined) return success(topic);
  return failure('UNKNOWN_TOPIC_OR_PARTITION', `topic '${id}' does not exist`, aboutTopic(id));
}

/** Returns the `about` metadata of a failure that concerns a topic. */
export function aboutTopic(topic: string): { readonly about: Readonly<Record<string, string>> } {
  return { about: { topic: topicName(topic) } };
}

/** Adds the affected topic to a failure. */
export function ofTopic(failed: Failure, topic: string): { readonly ok: false; readonly error: Failure } {
  return { ok: false, error: { ...failed, about: { ...aboutTopic(topic).about, ...failed.about } } };
}
