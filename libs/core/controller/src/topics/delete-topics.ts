import type { MetadataImage, MetadataRecord, TopicImage } from '@milena/metadata';
import { failure, NO_OFFSET, success, type Offset, type Result, type Uuid } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import type { Decision } from '../decision';
import { protectedTopicError } from './schemas-topic-error';
import { unknownTopic } from './unknown-topic';

/** A topic by name or by id; exactly one is set. */
export interface TopicReference {
  readonly name?: string;
  readonly topicId?: Uuid;
}

/** DeleteTopics. */
export interface DeleteTopicsRequest {
  readonly principal: string;
  readonly topics: readonly TopicReference[];
  readonly timeoutMs: number;
}

/** The result of deleting one topic. Both name and id are set if the topic was found. */
export interface DeletedTopic extends TopicReference {
  readonly result: Result<null>;
}

/** DeleteTopics response, in request order. */
export interface DeleteTopicsResponse {
  readonly topics: readonly DeletedTopic[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/**
 * Handles DeleteTopics. Topics fail independently. A duplicate may be a mistake, so it gets one error and is not
 * deleted.
 */
export function deleteTopics(
  image: MetadataImage,
  { topics }: DeleteTopicsRequest,
  { defaults }: { readonly defaults: ControllerDefaults },
): Decision<DeleteTopicsResponse> {
  const records: MetadataRecord[] = [];
  const outcomes = distinctTopics(image, topics).map(({ reference, mentions }): DeletedTopic => {
    const found =
      mentions > 1 ? failure('INVALID_REQUEST', 'duplicate topic in the request') : resolve(image, reference, defaults);
    if (!found.ok) return { ...reference, result: found };
    const { id, name } = found.value;
    const error = protectedTopicError(image, name, 'delete');
    if (error !== undefined) return { name, topicId: id, result: { ok: false, error } };
    records.push({ type: 'RemoveTopicRecord', topicId: id });
    return { name, topicId: id, result: success(null) };
  });
  return { records, respond: (appended) => ({ topics: outcomes, metadataOffset: appended?.lastOffset ?? NO_OFFSET }) };
}

/** A topic and the number of times a request refers to it. */
interface MentionedTopic {
  readonly reference: TopicReference;
  readonly mentions: number;
}

/** Groups the references by topic, in request order. Each invalid reference forms its own group. */
function distinctTopics(image: MetadataImage, topics: readonly TopicReference[]): readonly MentionedTopic[] {
  const meant = new Map<unknown, MentionedTopic>();
  for (const reference of topics) {
    const { name, topicId } = reference;
    const isClear = (name === undefined) !== (topicId === undefined);
    const topic = isClear ? (topicId ?? image.topicByName(name ?? '')?.id ?? `name ${name}`) : reference;
    const known = meant.get(topic);
    meant.set(topic, { reference: { ...known?.reference, ...reference }, mentions: (known?.mentions ?? 0) + 1 });
  }
  return [...meant.values()];
}

function resolve(
  image: MetadataImage,
  { name, topicId }: TopicReference,
  { deleteTopicEnable }: ControllerDefaults,
): Result<TopicImage> {
  if (!deleteTopicEnable) return failure('TOPIC_DELETION_DISABLED', 'topic deletion is disabled');
  if ((name === undefined) === (topicId === undefined)) {
    return failure('INVALID_REQUEST', 'specify exactly one of topic name and topic id');
  }
  if (topicId !== undefined) {
    const topic = image.topicById(topicId);
    return topic ? success(topic) : failure('UNKNOWN_TOPIC_ID', `there is no topic with id ${topicId}`);
  }
  const topic = name === undefined ? undefined : image.topicByName(name);
  return topic ? success(topic) : unknownTopic(name ?? '');
}
