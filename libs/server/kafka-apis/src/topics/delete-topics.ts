import { changeMetadataInParts } from '@milena/broker-lifecycle';
import { deleteTopicsRpc } from '@milena/cluster-protocol';
import type { DeletedTopic, TopicReference } from '@milena/controller';
import { deleteTopics, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { errorCode, success, ZERO_UUID, type Result } from '@milena/model';
import type { ApiHandler, RequestContext } from '../api-handler';

type TopicResponse = ResponseInputOf<typeof deleteTopics>['responses'][number];

/**
 * First version that is rejected, rather than only throttled, when it exceeds the controller mutation quota (KIP-599).
 */
const STRICT_QUOTA_SINCE = 5;

/**
 * DeleteTopics: forwarded to the active controller in parts. Responds once this broker's metadata image no longer contains the
 * topics.
 */
export const deleteTopicsApi: ApiHandler<typeof deleteTopics> = {
  api: deleteTopics,
  async handle(request, context) {
    const rejections: DeletedTopic[] = [];
    const topics: TopicReference[] = [];
    for (const topic of references(request, context.apiVersion)) {
      const admitted = withinQuota(topic, context);
      if (admitted.ok) topics.push(topic);
      else rejections.push({ ...topic, result: admitted });
    }
    const respond = (outcomes: readonly DeletedTopic[]) => ({
      responses: [...rejections, ...outcomes].map((outcome) => topicResponse(outcome, context.apiVersion)),
    });
    if (topics.length === 0) return respond([]);
    const { principal } = context.connection;
    const { timeoutMs } = request;
    const image = context.broker.image();
    // The controller rejects a topic that the request has twice, by name or by id.
    const nameOf = ({ name, topicId }: TopicReference) =>
      name ?? (topicId && image.topicById(topicId)?.name) ?? topicId;
    const parts = await changeMetadataInParts(context, deleteTopicsRpc, { principal, topics, timeoutMs }, nameOf);
    return respond(
      parts.flatMap(({ topics: sent, response }) =>
        response.ok ? response.value.topics : sent.map((topic) => ({ ...topic, result: response })),
      ),
    );
  },
};

function withinQuota({ name, topicId }: TopicReference, context: RequestContext): Result<void> {
  const image = context.broker.image();
  const topic = topicId === undefined ? image.topicByName(name ?? '') : image.topicById(topicId);
  if (topic === undefined) return success(undefined);
  return context.throttle.chargeMutations(context, topic.partitionCount, context.apiVersion >= STRICT_QUOTA_SINCE);
}

/** The topics to delete: by name or id in version 6, by name in earlier versions. */
function references(request: RequestOf<typeof deleteTopics>, version: number): readonly TopicReference[] {
  if (version < 6) return request.topicNames.map((name) => ({ name }));
  return request.topics.map(({ name, topicId }) => ({
    ...(name === null ? {} : { name }),
    ...(topicId === ZERO_UUID ? {} : { topicId }),
  }));
}

function topicResponse({ name, topicId, result }: DeletedTopic, version: number): TopicResponse {
  return {
    name: name ?? (version < 6 ? '' : null),
    topicId: topicId ?? ZERO_UUID,
    errorCode: result.ok ? 0 : errorCode(result.error.code),
    errorMessage: result.ok ? null : result.error.message,
  };
}
