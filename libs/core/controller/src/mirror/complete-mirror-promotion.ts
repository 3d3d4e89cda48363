import {
  isReadOnlyMirror,
  type MetadataImage,
  type MirrorCutover,
  type MirrorLink,
  type MirrorTopic,
} from '@milena/metadata';
import { compileExclusion } from '@milena/mirror';
import { failure, success, type Result, type Uuid } from '@milena/model';
import type { DecisionPart } from '../partitions/decision-part';
import { findLink, singleDecision, topicLabel } from './mirror-decision';
import { batchOfTopics, topicRecord, writableRecords } from './mirror-records';
import type { CompleteMirrorPromotionRequest, MirrorResponse } from './mirror-requests';

type Cutovers = ReadonlyMap<Uuid, readonly MirrorCutover[]>;

/**
 * Makes the topics of a promotion writable, once the link coordinator has found that they are complete copies. If the
 * promotion is the link's, the last part makes the link `promoted`, and an excluded topic without cutovers is paused.
 * Fails with POLICY_VIOLATION if a partition is
 * stopped or a topic has failed, and with INVALID_UPDATE_VERSION if the promotion was cancelled, or has topics or
 * partitions that the sender has not seen.
 */
export function completeMirrorPromotion(
  image: MetadataImage,
  request: CompleteMirrorPromotionRequest,
  wallMs: number,
): DecisionPart<MirrorResponse> {
  const link = findLink(image, request.linkId);
  if (!link.ok) return { ...singleDecision(link, false), next: undefined };
  const cutovers = new Map(request.cutovers.map(({ topicId, partitions }) => [topicId, partitions]));
  const topics = remainingTopics(image, link.value, request.promotionId, cutovers);
  if (!topics.ok) return { ...singleDecision(topics, false), next: undefined };
  const { records, isComplete } = batchOfTopics(topics.value, (topic) => {
    if (!cutovers.has(topic.topicId))
      return topic.state === 'promoting' ? [topicRecord(topic, { state: 'paused', changedAtMs: wallMs })] : [];
    const change = { state: 'promoted', changedAtMs: wallMs, promotion: topic.promotion } as const;
    return writableRecords(image, topic, change, cutovers.get(topic.topicId) ?? []);
  });
  const { state, version } = link.value;
  const linkRecord = { type: 'MirrorLinkRecord', ...link.value, state: 'promoted', version: version + 1 } as const;
  return {
    ...singleDecision(success(isComplete && state === 'promoting' ? [...records, linkRecord] : records), false),
    next: isComplete ? undefined : (later) => completeMirrorPromotion(later, request, wallMs),
  };
}

/** The topics of the promotion that are still read-only, if all of them may become writable or be left out. */
function remainingTopics(
  image: MetadataImage,
  link: MirrorLink,
  promotionId: Uuid,
  cutovers: Cutovers,
): Result<readonly MirrorTopic[]> {
  const isOfLink = link.promotion?.id === promotionId;
  const all = image.mirrorTopicsOf(link.id);
  if (!isOfLink && (link.state !== 'active' || !all.some(({ promotion }) => promotion?.id === promotionId)))
    return failure('INVALID_UPDATE_VERSION', `the promotion was cancelled, or replaced by a later one`);
  const topics = all.filter(
    (topic) =>
      isReadOnlyMirror(topic) && (isOfLink || topic.promotion?.id === promotionId || cutovers.has(topic.topicId)),
  );
  const isExcluded = compileExclusion(link.settings.topics);
  for (const topic of topics) {
    const { topicId, state, promotion } = topic;
    if (isOfLink && !cutovers.has(topicId) && isExcluded(image.topicById(topicId)?.name ?? '')) continue;
    const label = () => topicLabel(image, topicId);
    if (state === 'failed') return failure('POLICY_VIOLATION', `${label()} has failed; fail it over or delete it`);
    if (promotion?.id !== promotionId || cutovers.get(topicId)?.length !== image.topicById(topicId)?.partitionCount)
      return failure('INVALID_UPDATE_VERSION', `${label()} has changed since its end offsets were compared`);
    for (const [index, { stop }] of image.mirrorPartitions(topicId))
      if (stop !== undefined) return failure('POLICY_VIOLATION', `partition ${index} of ${label()} is stopped`);
  }
  return success(topics);
}
