import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import { failure, success, type Uuid } from '@milena/model';
import type { Decision } from '../decision';
import { targetReplicas } from '../partitions/reassignment';
import { newTopicRecords } from '../topics/new-topic-records';
import { findSyncedLink, singleDecision, topicLabel, type Outcome } from './mirror-decision';
import { newMirrorRecord } from './mirror-records';
import type { MirrorResponse, ReplaceSchemasTopicRequest } from './mirror-requests';

/** The inputs of `replaceSchemasTopic` other than the image and the request. */
export interface ReplaceSchemasTopicContext {
  readonly newTopicId: Uuid;
  readonly wallMs: number;
}

/**
 * Replaces the empty topic that a schema registry has created with a mirror that has the same replicas and configs, in one
 * batch. No schema can be lost: a leader that has applied the link rejects the topic's first record (`reservedTopicError`), and
 * the link has not changed since the leader reported an empty log. Fails with INVALID_UPDATE_VERSION if the link or the
 * topic has changed.
 */
export function replaceSchemasTopic(
  image: MetadataImage,
  request: ReplaceSchemasTopicRequest,
  context: ReplaceSchemasTopicContext,
): Decision<MirrorResponse> {
  return singleDecision(replacementRecords(image, request, context), false);
}

function replacementRecords(
  image: MetadataImage,
  request: ReplaceSchemasTopicRequest,
  { newTopicId: topicId, wallMs }: ReplaceSchemasTopicContext,
): Outcome {
  const link = findSyncedLink(image, request);
  if (!link.ok) return link;
  const topic = image.topicById(request.topicId);
  const assignment = [...(topic?.partitions() ?? [])].map(targetReplicas);
  const isReserved = link.value.settings.mirrorsSchemas && image.mirrorTopic(request.topicId) === undefined;
  if (topic === undefined || assignment.length !== 1 || !isReserved)
    return failure('INVALID_UPDATE_VERSION', `${topicLabel(image, request.topicId)} has changed meanwhile`);
  if (!assignment.flat().some((id) => isActiveBroker(image.broker(id))))
    return failure('LEADER_NOT_AVAILABLE', `no replica of topic '${topic.name}' is online`);
  const { name } = topic;
  return success([
    { type: 'RemoveTopicRecord', topicId: topic.id },
    ...newTopicRecords(image, { topicId, name, assignment, configs: image.config({ type: 'TOPIC', name }) }),
    newMirrorRecord(link.value, { topicId, sourceTopicId: request.sourceTopicId, changedAtMs: wallMs }),
  ]);
}
