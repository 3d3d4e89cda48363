import { changeMetadataInParts } from '@milena/broker-lifecycle';
import { createTopicsRpc } from '@milena/cluster-protocol';
import { MAX_NEW_PARTITIONS, newPartitionCount, topicCollisionKey, type CreatedTopic } from '@milena/controller';
import { createTopics, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { isInternalTopic } from '@milena/metadata';
import { errorCode, ZERO_UUID, type Failure } from '@milena/model';
import type { ApiHandler, RequestContext } from '../api-handler';
import { mapInSlices } from '../map-in-slices';

type RequestedTopic = RequestOf<typeof createTopics>['topics'][number];
type TopicResponse = ResponseInputOf<typeof createTopics>['topics'][number];

/**
 * First version that is rejected, rather than only throttled, when it exceeds the controller mutation quota (KIP-599).
 */
const STRICT_QUOTA_SINCE = 6;

const INTERNAL: Failure = {
  code: 'INVALID_REQUEST',
  message: 'cannot create an internal topic: brokers create it when it is first needed',
};

/** CreateTopics: forwarded to the active controller in parts. Responds once this broker's metadata image contains the topics. */
export const createTopicsApi: ApiHandler<typeof createTopics> = {
  api: createTopics,
  async handle({ topics, validateOnly, timeoutMs }, context) {
    if (topics.length > MAX_NEW_PARTITIONS) {
      const message = `the request has ${topics.length} topics, more than the maximum of ${MAX_NEW_PARTITIONS}`;
      const error = { code: 'POLICY_VIOLATION', message } as const;
      return { topics: topics.map(({ name }) => errorResult(name, error)) };
    }
    const { principal } = context.connection;
    const rejections: TopicResponse[] = [];
    const wanted: ReturnType<typeof creatable>[] = [];
    for (const topic of topics) {
      const error = isInternalTopic(topic.name) ? INTERNAL : overQuota(topic, context);
      if (error === undefined) wanted.push(creatable(topic));
      else rejections.push(errorResult(topic.name, error));
    }
    if (wanted.length === 0) return { topics: rejections };
    const request = { principal, topics: wanted, validateOnly, timeoutMs };
    // The limit applies to the entire request, so the controller must get such a request in one part to reject it.
    const isExcessive =
      newPartitionCount(wanted, context.broker.config.server.number('num.partitions')) > MAX_NEW_PARTITIONS;
    const parts = await changeMetadataInParts(context, createTopicsRpc, request, ({ name }) =>
      isExcessive ? '' : topicCollisionKey(name),
    );
    const results = parts.flatMap(({ topics: sent, response }) =>
      response.ok ? response.value.topics : sent.map(({ name }) => ({ name, result: response })),
    );
    const outcomes = await mapInSlices(context, results, ({ name, result }) =>
      result.ok ? created(name, result.value) : errorResult(name, result.error),
    );
    return { topics: [...rejections, ...outcomes] };
  },
};

function overQuota({ numPartitions, assignments }: RequestedTopic, context: RequestContext): Failure | undefined {
  const requested = numPartitions > 0 ? numPartitions : context.broker.config.server.number('num.partitions');
  const partitions = assignments.length > 0 ? assignments.length : requested;
  const admitted = context.throttle.chargeMutations(context, partitions, context.apiVersion >= STRICT_QUOTA_SINCE);
  return admitted.ok ? undefined : admitted.error;
}

function creatable({ name, numPartitions, replicationFactor, assignments, configs }: RequestedTopic) {
  return {
    name,
    partitions: numPartitions,
    replicationFactor,
    assignments: assignments.map(({ partitionIndex, brokerIds }) => ({
      partition: partitionIndex,
      brokerIds,
    })),
    configs: configs.map((config) => ({ name: config.name, value: config.value ?? undefined })),
  };
}

function created(name: string, topic: CreatedTopic): TopicResponse {
  return {
    name,
    topicId: topic.topicId ?? ZERO_UUID,
    errorCode: 0,
    errorMessage: null,
    numPartitions: topic.partitions,
    replicationFactor: topic.replicationFactor,
    configs: topic.configs.map((line) => ({
      name: line.name,
      value: line.value ?? null,
      readOnly: line.readOnly,
      configSource: line.source,
      isSensitive: line.sensitive,
    })),
  };
}

function errorResult(name: string, { code, message }: Failure): TopicResponse {
  return { name, errorCode: errorCode(code), errorMessage: message, configs: [] };
}
