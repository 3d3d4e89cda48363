import {
  invalidField,
  resourceId,
  topicName,
  type AdminCall,
  type AdminRequest,
  type AdminResponse,
} from '@milena/admin-api';
import {
  createPartitionsRpc,
  createTopicsRpc,
  deleteTopicsRpc,
  incrementalAlterConfigsRpc,
} from '@milena/cluster-protocol';
import { checkConfigChanges } from '@milena/config-schema';
import { protectedTopicError } from '@milena/controller';
import type { CreatedTopic } from '@milena/controller';
import { isInternalTopic } from '@milena/metadata';
import { failure, type Failure, invariant, type Result, success } from '@milena/model';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { TopicService } from '@milena/proto/admin/topic';
import { configChanges } from '../config-changes';
import type { GatewayContext, MetadataChange } from '../gateway-context';
import { metadataOffsetField } from '../metadata-offset-field';
import { aboutTopic, findTopic, ofTopic, topicMessage, type TopicMessage } from './topic-message';

type Request<Name extends keyof typeof TopicService.method> = AdminRequest<typeof TopicService, Name>;

export async function createTopic(
  context: GatewayContext,
  { topic: wanted, assignments, validateOnly }: Request<'createTopic'>,
  call: AdminCall,
): AdminResponse<typeof TopicService, 'createTopic'> {
  invariant(wanted !== undefined, 'a valid request has a topic');
  const name = resourceId(wanted.name);
  if (isInternalTopic(name)) {
    return invalidField('topic.name', 'internal topics are created by brokers when they need them');
  }
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;

  const orDefault = (count: number): number => (count === 0 ? -1 : count);
  const topic = {
    name,
    partitions: orDefault(wanted.partitionCount),
    replicationFactor: orDefault(wanted.replicationFactor),
    assignments: assignments.map(({ replicaIds }, partition) => ({ partition, brokerIds: replicaIds })),
    configs: Object.entries(wanted.configs).map(([key, value]) => ({ name: key, value })),
  };
  // Only the controller knows its num.partitions, so the rest of a default count is charged after the response.
  const partitions = assignments.length || wanted.partitionCount || 1;
  const admitted = context.mutationQuota(call.principal, partitions);
  if (!admitted.ok) return admitted;
  const response = await context.change(createTopicsRpc, { topics: [topic], validateOnly }, call);
  const outcome = onlyOutcome(response, name, ({ topics }) => topics[0]?.result);
  if (!outcome.ok) return withViolation(outcome.error, wanted);
  const { value: created, offset } = outcome.value;
  const charged = context.mutationQuota(call.principal, created.partitions - partitions, 'made');
  if (!charged.ok) return charged;
  const message = createdMessage(context, name, created, wanted.configs, call);
  const { replicationFactor } = created;
  const checked = checkConfigChanges({ type: 'TOPIC', ownKeys: undefined, replicationFactor }, topic.configs);
  return success({ topic: message, ...offset, warnings: checked.ok ? [...checked.value] : [] });
}

/**
 * Builds the created topic from the image. Falls back to the controller's response if the request was only validated,
 * the image lags, or the name already belongs to another topic.
 */
function createdMessage(
  context: GatewayContext,
  name: string,
  { topicId, partitions, replicationFactor }: CreatedTopic,
  configs: Readonly<Record<string, string>>,
  { access }: AdminCall,
): TopicMessage {
  const metadata = context.metadata();
  const topic = metadata.ok ? metadata.value.image.topicByName(name) : undefined;
  if (metadata.ok && topic !== undefined && topic.id === topicId)
    return topicMessage(metadata.value.image, topic, access);
  return { name: topicName(name), uid: topicId ?? '', partitionCount: partitions, replicationFactor, configs };
}

/** Adds to a CreateTopics error the request field that caused it. */
function withViolation(failed: Failure, wanted: { readonly name: string }): { ok: false; error: Failure } {
  const field = FIELD_OF_ERROR[failed.code];
  const violations = field === undefined ? {} : { violations: [{ field, description: failed.message }] };
  return { ok: false, error: { about: { topic: wanted.name }, ...failed, ...violations } };
}

const FIELD_OF_ERROR: Readonly<Partial<Record<Failure['code'], string>>> = {
  INVALID_TOPIC_EXCEPTION: 'topic.name',
  INVALID_PARTITIONS: 'topic.partition_count',
  INVALID_REPLICATION_FACTOR: 'topic.replication_factor',
  INVALID_REPLICA_ASSIGNMENT: 'assignments',
  INVALID_CONFIG: 'topic.configs',
};

export async function deleteTopic(
  context: GatewayContext,
  { name, validateOnly }: Request<'deleteTopic'>,
  call: AdminCall,
): AdminResponse<typeof TopicService, 'deleteTopic'> {
  const id = resourceId(name);
  if (validateOnly) {
    const metadata = await context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
    if (!metadata.ok) return metadata;
    const found = findTopic(metadata.value.image, name);
    if (!found.ok) return found;
    const error = protectedTopicError(metadata.value.image, id, 'delete');
    return error === undefined ? success({}) : { ok: false, error };
  }
  const applied = context.metadata();
  if (!applied.ok) return applied;
  const admitted = context.mutationQuota(call.principal, applied.value.image.topicByName(id)?.partitionCount ?? 0);
  if (!admitted.ok) return admitted;
  const response = await context.change(deleteTopicsRpc, { topics: [{ name: id }] }, call);
  const outcome = onlyOutcome(response, id, ({ topics }) => topics[0]?.result);
  return outcome.ok ? success(outcome.value.offset) : outcome;
}

export async function addPartitions(
  context: GatewayContext,
  { name, partitionCount: count, assignments, validateOnly }: Request<'addPartitions'>,
  call: AdminCall,
): AdminResponse<typeof TopicService, 'addPartitions'> {
  const id = resourceId(name);
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const added = count - (metadata.value.image.topicByName(id)?.partitionCount ?? count);
  const admitted = context.mutationQuota(call.principal, Math.max(0, added));
  if (!admitted.ok) return admitted;
  const brokerIds = assignments.map((assignment) => assignment.replicaIds);
  const wanted = { name: id, count, assignments: brokerIds.length === 0 ? undefined : brokerIds };
  const response = await context.change(createPartitionsRpc, { topics: [wanted], validateOnly }, call);
  const outcome = onlyOutcome(response, id, ({ topics }) => topics[0]?.result);
  if (!outcome.ok) return outcome;
  const topic = currentTopic(context, name, call);
  if (!topic.ok) return topic;
  return success({ topic: { ...topic.value, partitionCount: count }, ...outcome.value.offset });
}

function currentTopic(context: GatewayContext, name: string, { access }: AdminCall): Result<TopicMessage> {
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const topic = findTopic(image, name);
  return topic.ok ? success(topicMessage(image, topic.value, access)) : topic;
}

export async function updateTopicConfigs(
  context: GatewayContext,
  request: Request<'updateTopicConfigs'>,
  call: AdminCall,
): AdminResponse<typeof TopicService, 'updateTopicConfigs'> {
  const { name, validateOnly } = request;
  const id = resourceId(name);
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const changes = configChanges(request);
  const resource = { type: 'TOPIC' as const, name: id };
  const before = call.access.may('DESCRIBE', 'TOPIC', id) ? currentTopic(context, name, call) : undefined;
  const replicationFactor = before?.ok === true ? before.value.replicationFactor : undefined;
  const ownKeys = metadata.value.image.config(resource);
  const warnings = checkConfigChanges({ type: 'TOPIC', ownKeys, replicationFactor }, changes);
  if (!warnings.ok) return ofTopic(warnings.error, id);
  const response = await context.change(
    incrementalAlterConfigsRpc,
    { resources: [{ resource, changes }], validateOnly },
    call,
  );
  const outcome = onlyOutcome(response, id, ({ resources }) => resources[0]?.result);
  if (!outcome.ok) return outcome;
  const topic = currentTopic(context, name, call);
  if (!topic.ok) return topic;
  return success({ configs: topic.value.configs ?? {}, ...outcome.value.offset, warnings: [...warnings.value] });
}

/** Extracts the result for the single topic of a write, with the metadata offset at which the change took effect. */
function onlyOutcome<Response extends MetadataChange, T>(
  reply: Result<Response>,
  topic: string,
  resultIn: (response: Response) => Result<T> | undefined,
): Result<{ readonly value: T; readonly offset: { readonly metadataOffset?: bigint } }> {
  if (!reply.ok) return ofTopic(reply.error, topic);
  const result = resultIn(reply.value);
  if (result === undefined) {
    return failure(
      'UNKNOWN_SERVER_ERROR',
      `the active controller returned no result for topic '${topic}'`,
      aboutTopic(topic),
    );
  }
  if (!result.ok) return ofTopic(result.error, topic);
  const { metadataOffset } = reply.value;
  return success({ value: result.value, offset: metadataOffsetField(metadataOffset) });
}
