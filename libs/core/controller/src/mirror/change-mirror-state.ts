import type { MetadataImage, MetadataRecord, MirrorLink, MirrorTopic } from '@milena/metadata';
import { nextLinkState, nextTopicState } from '@milena/mirror';
import { failure, success, type Result } from '@milena/model';
import type { DecisionPart } from '../partitions/decision-part';
import { findLink, singleDecision, topicLabel } from './mirror-decision';
import { batchOfTopics } from './mirror-records';
import type { ChangeMirrorStateRequest, MirrorChange, MirrorResponse } from './mirror-requests';
import { topicChangeRecords } from './topic-change-records';

/** What a request changes: the link, if `linkRecord` is set, and some topics. */
interface Scope {
  readonly linkRecord?: MetadataRecord;
  readonly topics: readonly MirrorTopic[];
}

/**
 * Pauses, resumes, promotes or fails over the named topics of a link, or the link with all its topics. The first part
 * has the link's new state, from which `unfinishedLinkRecords` derives the others if they are lost. Fails, without a
 * change, with RESOURCE_NOT_FOUND for an unknown link or topic, and with POLICY_VIOLATION if a state forbids the action.
 */
export function changeMirrorState(
  image: MetadataImage,
  request: ChangeMirrorStateRequest,
  wallMs: number,
): DecisionPart<MirrorResponse> {
  return decidePart(image, request, { wallMs, isFirst: true });
}

function decidePart(
  image: MetadataImage,
  request: ChangeMirrorStateRequest,
  { wallMs, isFirst }: { readonly wallMs: number; readonly isFirst: boolean },
): DecisionPart<MirrorResponse> {
  const { validateOnly, change } = request;
  const scope = scopeOf(image, request);
  if (!scope.ok) return { ...singleDecision(scope, validateOnly), next: undefined };
  const { linkRecord, topics } = scope.value;
  if (linkRecord !== undefined && !isFirst) {
    const overtaken = failure('INVALID_UPDATE_VERSION', 'a later request has changed the state of the mirror link');
    return { ...singleDecision(overtaken, validateOnly), next: undefined };
  }
  const recordsOf = topicChangeRecords(image, change, wallMs);
  const { records, isComplete } = batchOfTopics(topics, recordsOf);
  return {
    ...singleDecision(success(linkRecord === undefined ? records : [linkRecord, ...records]), validateOnly),
    next: isComplete || validateOnly ? undefined : (later) => decidePart(later, request, { wallMs, isFirst: false }),
  };
}

function scopeOf(image: MetadataImage, request: ChangeMirrorStateRequest): Result<Scope> {
  const link = findLink(image, request.linkId);
  if (!link.ok) return link;
  return request.topicIds.length === 0
    ? linkScope(image, link.value, request.change)
    : namedScope(image, link.value, request);
}

function linkScope(image: MetadataImage, link: MirrorLink, change: MirrorChange): Result<Scope> {
  const { promotion: former, ...rest } = link;
  const state = nextLinkState(link.state, change.action);
  if (state === undefined)
    return failure('POLICY_VIOLATION', `mirror link '${link.name}' is ${link.state}, which is final`);
  // No coordinator would complete the promotion of the topics that a promoted link has left out.
  const all = link.state === 'promoted' ? [] : image.mirrorTopicsOf(link.id);
  // A failed topic would fail again at once, so it is resumed only by name.
  const topics = change.action === 'resume' ? all.filter((topic) => topic.state !== 'failed') : all;
  const promotion = change.action === 'promote' && state === 'promoting' ? change.promotion : undefined;
  if (state === link.state && (promotion === undefined || promotion.id === former?.id)) return success({ topics });
  const failed = promotion && topics.find((topic) => topic.state === 'failed');
  if (failed !== undefined) return failure('POLICY_VIOLATION', forbiddenMessage(image, failed, change));
  const changed = { ...rest, version: link.version + 1, state, ...(promotion && { promotion }) };
  return success({ linkRecord: { type: 'MirrorLinkRecord', ...changed }, topics });
}

function namedScope(
  image: MetadataImage,
  link: MirrorLink,
  { topicIds, change }: ChangeMirrorStateRequest,
): Result<Scope> {
  // The state of a paused or promoting link holds for all its read-only topics.
  const followsLink = link.state !== 'active' && change.action !== 'failover';
  const topics: MirrorTopic[] = [];
  for (const topicId of new Set(topicIds)) {
    const topic = image.mirrorTopic(topicId);
    if (topic?.linkId !== link.id)
      return failure(
        'RESOURCE_NOT_FOUND',
        `${topicLabel(image, topicId)} is not a topic of mirror link '${link.name}'`,
      );
    const state = nextTopicState(topic.state, change.action);
    if (state === undefined) return failure('POLICY_VIOLATION', forbiddenMessage(image, topic, change));
    if (!followsLink) topics.push(topic);
    else if (state !== topic.state) {
      const message = `cannot ${change.action} single topics while mirror link '${link.name}' is ${link.state}; resume the link first`;
      return failure('POLICY_VIOLATION', message);
    }
  }
  return success({ topics });
}

function forbiddenMessage(image: MetadataImage, topic: MirrorTopic, { action }: MirrorChange): string {
  const reason =
    topic.state === 'failed'
      ? `it has failed (${topic.failure}); fail it over or delete it`
      : `it is ${topic.state}, which is final`;
  return `cannot ${action === 'failover' ? 'fail over' : action} ${topicLabel(image, topic.topicId)}: ${reason}`;
}
