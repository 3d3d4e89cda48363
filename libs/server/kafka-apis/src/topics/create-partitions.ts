import { changeMetadata } from '@milena/broker-lifecycle';
import { createPartitionsRpc } from '@milena/cluster-protocol';
import { MAX_NEW_PARTITIONS } from '@milena/controller';
import { createPartitions, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { errorCode, failure, success, type Result } from '@milena/model';
import type { ApiHandler, RequestContext } from '../api-handler';

type RequestedTopic = RequestOf<typeof createPartitions>['topics'][number];
type TopicResponse = ResponseInputOf<typeof createPartitions>['results'][number];

/**
 * First version that is rejected, rather than only throttled, when it exceeds the controller mutation quota (KIP-599).
 */
const STRICT_QUOTA_SINCE = 3;

/**
 * CreatePartitions: forwarded to the active controller. Responds once this broker's metadata image contains the
 * partitions.
 */
export const createPartitionsApi: ApiHandler<typeof createPartitions> = {
  api: createPartitions,
  async handle({ topics, validateOnly, timeoutMs }, context) {
    if (topics.length > MAX_NEW_PARTITIONS) {
      const rejected = failure('POLICY_VIOLATION', `more than ${MAX_NEW_PARTITIONS} topics in one request`);
      return { throttleTimeMs: 0, results: topics.map(({ name }) => topicResponse(name, rejected)) };
    }
    const rejections: TopicResponse[] = [];
    const admitted = topics.filter((topic) => {
      const result = withinQuota(topic, context);
      if (!result.ok) rejections.push(topicResponse(topic.name, result));
      return result.ok;
    });
    if (admitted.length === 0) return { throttleTimeMs: 0, results: rejections };
    const { principal } = context.connection;
    const wanted = admitted.map(({ name, count, assignments }) => ({
      name,
      count,
      assignments: assignments?.map(({ brokerIds }) => brokerIds),
    }));
    const response = await changeMetadata(context, createPartitionsRpc, {
      principal,
      topics: wanted,
      validateOnly,
      timeoutMs,
    });
    const outcomes = response.ok ? response.value.topics : admitted.map(({ name }) => ({ name, result: response }));
    return {
      throttleTimeMs: 0,
      results: [...rejections, ...outcomes.map(({ name, result }) => topicResponse(name, result))],
    };
  },
};

function withinQuota({ name, count }: RequestedTopic, context: RequestContext): Result<null | void> {
  const more = count - (context.broker.image().topicByName(name)?.partitionCount ?? count);
  if (more <= 0) return success(null);
  return context.throttle.chargeMutations(context, more, context.apiVersion >= STRICT_QUOTA_SINCE);
}

function topicResponse(name: string, result: Result<unknown>): TopicResponse {
  if (result.ok) return { name, errorCode: 0 };
  return { name, errorCode: errorCode(result.error.code), errorMessage: result.error.message };
}
