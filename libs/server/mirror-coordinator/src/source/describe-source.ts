import { responseResult, type KafkaClient } from '@milena/kafka-client';
import { metadata, NO_AUTHORIZED_OPERATIONS, type ResponseOf } from '@milena/kafka-protocol';
import { failure, success, type Endpoint, type Result, type Uuid } from '@milena/model';

/** The bit of READ, whose code is 3, among the authorized operations (KIP-430). */
const READ_BIT = 1 << 3;

/** A topic of a source cluster. */
export interface SourceTopic {
  /** ZERO_UUID if the source has no topic ids. */
  readonly id: Uuid;
  readonly isInternal: boolean;
  readonly replicationFactor: number;
  /** By partition index. */
  readonly partitions: readonly { readonly leaderId: number; readonly leaderEpoch: number }[];
}

/** A source cluster, as one of its brokers describes it. */
export interface SourceCluster {
  /** Empty if the source has none. */
  readonly clusterId: string;
  readonly brokers: ReadonlyMap<number, Endpoint>;
  /** By name. Unless they were named, the topics that the link's user may not describe are missing. */
  readonly topics: ReadonlyMap<string, Result<SourceTopic>>;
}

/** Returns the brokers of a source cluster, and the named topics or all. */
export async function describeSource(client: KafkaClient, names?: readonly string[]): Promise<Result<SourceCluster>> {
  const response = await client.pool.requestAny(metadata, metadataRequest(names));
  const source = response.ok ? sourceOf(response.value) : response;
  // The client then reaches the source also if the bootstrap servers are gone.
  if (source.ok) client.pool.brokers = source.value.brokers;
  return source;
}

/** Returns the named topics as one particular broker of the source knows them. */
export async function describeSourceAt(
  client: KafkaClient,
  broker: Endpoint,
  names: readonly string[],
): Promise<Result<SourceCluster>> {
  const response = await client.pool.connection(broker, 'offsets').request(metadata, metadataRequest(names));
  return response.ok ? sourceOf(response.value) : response;
}

/** Returns the names of the source topics that the link's user may describe, but not read. */
export async function deniedTopics(client: KafkaClient): Promise<Result<ReadonlySet<string>>> {
  const request = { ...metadataRequest(undefined), includeTopicAuthorizedOperations: true };
  const response = await client.pool.requestAny(metadata, request);
  if (!response.ok) return response;
  const denied = response.value.topics.filter(
    ({ topicAuthorizedOperations: bits }) => bits !== NO_AUTHORIZED_OPERATIONS && (bits & READ_BIT) === 0,
  );
  return success(new Set(denied.map(({ name }) => name ?? '')));
}

/** Returns the source topic of a mirror topic. Fails if the source does not show it, or has another one of that name. */
export function sourceTopicOf(
  source: SourceCluster,
  { name, mirror }: { readonly name: string; readonly mirror: { readonly sourceTopicId: Uuid } },
): Result<SourceTopic> {
  const topic = source.topics.get(name);
  if (topic?.ok === true) {
    if (topic.value.id === mirror.sourceTopicId) return topic;
    return failure('INCONSISTENT_TOPIC_ID', `Topic '${name}' has been re-created in the source cluster.`);
  }
  if (topic !== undefined)
    return failure(topic.error.code, `Cannot describe topic '${name}' of the source: ${topic.error.message}`);
  const message = `Topic '${name}' has been deleted in the source cluster, or the link's user may not describe it.`;
  return failure('UNKNOWN_TOPIC_OR_PARTITION', message);
}

function metadataRequest(names: readonly string[] | undefined) {
  return { topics: names?.map((name) => ({ name })) ?? null, allowAutoTopicCreation: false };
}

function sourceOf(response: ResponseOf<typeof metadata>): Result<SourceCluster> {
  const checked = responseResult(response);
  if (!checked.ok) return checked;
  // A broker that has just started knows neither brokers nor topics.
  if (response.brokers.length === 0) return failure('BROKER_NOT_AVAILABLE', 'the source lists no broker');
  return success({
    clusterId: response.clusterId ?? '',
    brokers: new Map(response.brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }])),
    topics: new Map(response.topics.map((topic) => [topic.name ?? '', topicOf(topic)])),
  });
}

function topicOf(topic: ResponseOf<typeof metadata>['topics'][number]): Result<SourceTopic> {
  const checked = responseResult(topic);
  if (!checked.ok) return checked;
  const partitions = [...topic.partitions].sort((left, right) => left.partitionIndex - right.partitionIndex);
  if (partitions.length === 0 || partitions.some(({ partitionIndex }, index) => partitionIndex !== index))
    return failure('LEADER_NOT_AVAILABLE', 'the source does not list all of its partitions');
  // A partition has more replicas while it is reassigned.
  const replicationFactor = partitions.reduce((min, { replicaNodes }) => Math.min(min, replicaNodes.length), Infinity);
  return success({ id: topic.topicId, isInternal: topic.isInternal, replicationFactor, partitions });
}
