import { type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { failure, NO_OFFSET, success, type Failure, type Offset, type Result, type Uuid } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { errorOf, type Decision } from '../decision';
import { checkManualAssignment, type ReplicaAssignment } from './manual-assignment';
import { newTopicRecords } from './new-topic-records';
import { placementBrokers } from './placement-brokers';
import { placeReplicas } from './replica-placement';
import { TakenNames } from './taken-names';
import { topicNameError } from './topic-name';

/** A topic to create. */
export interface CreatableTopic {
  readonly name: string;
  /** The partition count; -1 for the cluster default, or if `assignments` is given. */
  readonly partitions: number;
  /** The replication factor; -1 for the cluster default, or if `assignments` is given. */
  readonly replicationFactor: number;
  /** Manual replica assignments; empty for automatic placement. */
  readonly assignments: readonly ReplicaAssignment[];
  /** Topic config overrides. An undefined value is Kafka's null, which is rejected. */
  readonly configs: readonly { readonly name: string; readonly value: string | undefined }[];
}

/** CreateTopics. */
export interface CreateTopicsRequest {
  readonly principal: string;
  readonly topics: readonly CreatableTopic[];
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** One entry of a topic's effective configuration. */
export interface TopicConfigLine {
  readonly name: string;
  readonly value: string | undefined;
  readonly readOnly: boolean;
  /** Kafka's ConfigSource: 1 topic, 3 cluster-wide broker default, 4 static broker configuration, 5 default. */
  readonly source: number;
  readonly sensitive: boolean;
}

/** A topic that was created, or that would be if the request were not validate-only. */
export interface CreatedTopic {
  /** Undefined for a validate-only request. */
  readonly topicId: Uuid | undefined;
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly TopicConfigLine[];
}

/** CreateTopics response: one outcome per topic name, in request order. */
export interface CreateTopicsResponse {
  readonly topics: readonly { readonly name: string; readonly result: Result<CreatedTopic> }[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** Validates and resolves the configuration of new topics. */
export interface TopicConfigRules {
  /** The validation error for a topic with these config entries; undefined if they are valid. */
  rejection(name: string, entries: ReadonlyMap<string, string>): Failure | undefined;
  /** The effective configuration of a topic with these entries. */
  effective(entries: ReadonlyMap<string, string>): readonly TopicConfigLine[];
}

/** The inputs of `createTopics` other than the image and the request. */
export interface CreateTopicsContext {
  readonly defaults: ControllerDefaults;
  readonly topicConfigs: TopicConfigRules;
  /** Returns a uniformly random integer in [0, bound). */
  draw(bound: number): number;
  /** Returns a new topic id, or the id assigned earlier if the request is a retry of one that already succeeded. */
  newTopicId(name: string): Uuid;
}

/** Maximum number of partitions created per request (Kafka's MAX_PARTITIONS_PER_BATCH). */
export const MAX_NEW_PARTITIONS = 10_000;

/** The replica assignment and configuration of a topic that has passed validation. */
interface TopicPlan {
  readonly assignment: readonly (readonly number[])[];
  readonly configs: ReadonlyMap<string, string>;
}

/** Handles CreateTopics. Topics fail independently; the valid ones are created in one batch. */
export function createTopics(
  image: MetadataImage,
  request: CreateTopicsRequest,
  context: CreateTopicsContext,
): Decision<CreateTopicsResponse> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const { name } of request.topics) (seen.has(name) ? repeated : seen).add(name);
  const excess = partitionLimitError(request, context.defaults);
  const taken = new TakenNames(image);
  const records: MetadataRecord[] = [];
  const topics = [...new Map(request.topics.map((topic) => [topic.name, topic])).values()].map((topic) => {
    const plan = repeated.has(topic.name)
      ? failure('INVALID_REQUEST', `duplicate topic ${topic.name} in the request`)
      : planTopic(image, topic, excess, taken, context);
    if (!plan.ok) return { name: topic.name, result: plan };
    taken.take(topic.name);
    const topicId = request.validateOnly ? undefined : context.newTopicId(topic.name);
    if (topicId !== undefined) records.push(...newTopicRecords(image, { topicId, name: topic.name, ...plan.value }));
    return { name: topic.name, result: success(created(topicId, plan.value, context)) };
  });
  return { records, respond: (appended) => ({ topics, metadataOffset: appended?.lastOffset ?? NO_OFFSET }) };
}

function created(
  topicId: Uuid | undefined,
  { assignment, configs }: TopicPlan,
  context: CreateTopicsContext,
): CreatedTopic {
  return {
    topicId,
    partitions: assignment.length,
    replicationFactor: assignment[0]?.length ?? 0,
    configs: context.topicConfigs.effective(configs),
  };
}

/** The number of partitions that these topics request, if a topic without a count gets `defaultCount`. */
export function newPartitionCount(topics: readonly CreatableTopic[], defaultCount: number): number {
  const count = ({ assignments, partitions }: CreatableTopic): number => {
    if (assignments.length > 0) return assignments.length;
    return partitions === -1 ? defaultCount : Math.max(0, partitions);
  };
  return topics.reduce((sum, topic) => sum + count(topic), 0);
}

/** The error for too many new partitions. As in Kafka, it fails the entire request. */
function partitionLimitError({ topics }: CreateTopicsRequest, defaults: ControllerDefaults): Failure | undefined {
  const total = newPartitionCount(topics, defaults.partitions);
  if (total <= MAX_NEW_PARTITIONS) return undefined;
  return errorOf(
    'POLICY_VIOLATION',
    `${total} new partitions in one request exceed the limit of ${MAX_NEW_PARTITIONS}`,
  );
}

function planTopic(
  image: MetadataImage,
  topic: CreatableTopic,
  excess: Failure | undefined,
  taken: TakenNames,
  context: CreateTopicsContext,
): Result<TopicPlan> {
  const rejection = topicNameError(topic.name) ?? nameCollisionError(topic.name, taken) ?? excess;
  if (rejection !== undefined) return { ok: false, error: rejection };
  const assignment = topic.assignments.length > 0 ? assigned(image, topic) : placed(image, topic, context);
  if (!assignment.ok) return assignment;
  const withoutValue = topic.configs.filter(({ value }) => value === undefined).map(({ name }) => name);
  if (withoutValue.length > 0) {
    return failure('INVALID_CONFIG', `Null value not supported for topic configs: ${withoutValue.join(',')}`);
  }
  const configs = new Map(topic.configs.map(({ name, value }) => [name, value ?? '']));
  const badConfig = context.topicConfigs.rejection(topic.name, configs);
  if (badConfig !== undefined) return { ok: false, error: badConfig };
  return success({ assignment: assignment.value, configs });
}

function nameCollisionError(name: string, taken: TakenNames): Failure | undefined {
  const other = taken.collidingWith(name);
  if (other === undefined) return undefined;
  return other === name
    ? errorOf('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
    : errorOf('INVALID_TOPIC_EXCEPTION', `Topic '${name}' collides with existing topic: ${other}`);
}

function assigned(image: MetadataImage, topic: CreatableTopic): Result<readonly (readonly number[])[]> {
  if (topic.partitions !== -1 || topic.replicationFactor !== -1) {
    const field = topic.replicationFactor === -1 ? 'numPartitions' : 'replication factor';
    return failure('INVALID_REQUEST', `A manual partition assignment was specified, but ${field} was not set to -1.`);
  }
  return checkManualAssignment(image, topic.assignments);
}

function placed(
  image: MetadataImage,
  topic: CreatableTopic,
  { defaults, draw }: CreateTopicsContext,
): Result<readonly (readonly number[])[]> {
  const partitions = topic.partitions === -1 ? defaults.partitions : topic.partitions;
  const replicationFactor = topic.replicationFactor === -1 ? defaults.replicationFactor : topic.replicationFactor;
  if (partitions < 1)
    return failure('INVALID_PARTITIONS', 'Number of partitions was set to an invalid non-positive value.');
  if (replicationFactor < 1) {
    return failure(
      'INVALID_REPLICATION_FACTOR',
      'Replication factor must be larger than 0, or -1 to use the default value.',
    );
  }
  const brokers = placementBrokers(image, replicationFactor, defaults);
  if (!brokers.ok) return brokers;
  return success(placeReplicas({ partitions, replicationFactor, brokers: brokers.value, draw }));
}
