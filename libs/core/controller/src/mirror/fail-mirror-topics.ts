import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import { failure, success } from '@milena/model';
import type { Decision } from '../decision';
import { batchDecision, retainedMessage, topicLabel } from './mirror-decision';
import { topicRecord } from './mirror-records';
import type { FailMirrorTopicsRequest, MirrorBatchResponse } from './mirror-requests';

/**
 * Marks read-only mirrors whose source topic was deleted or re-created as `failed`. They retain their records. A topic
 * gets UNKNOWN_TOPIC_ID if it is not a mirror, and INVALID_UPDATE_VERSION if its state has changed.
 */
export function failMirrorTopics(
  image: MetadataImage,
  { topics }: FailMirrorTopicsRequest,
  changedAtMs: number,
): Decision<MirrorBatchResponse> {
  const keyOf = ({ topicId }: { readonly topicId: string }): string => topicId;
  return batchDecision(topics, keyOf, (item) => {
    const topic = image.mirrorTopic(item.topicId);
    const label = topicLabel(image, item.topicId);
    if (topic === undefined) return failure('UNKNOWN_TOPIC_ID', `${label} is not a mirror topic`);
    if (topic.state === 'failed') return success([]);
    if (topic.version !== item.version || !isReadOnlyMirror(topic))
      return failure('INVALID_UPDATE_VERSION', `${label} is ${topic.state}, with version ${topic.version}`);
    return success([topicRecord(topic, { state: 'failed', changedAtMs, failure: retainedMessage(item.failure) })]);
  });
}
