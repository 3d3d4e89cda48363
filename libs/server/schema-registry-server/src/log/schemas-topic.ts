import { responseResult, type KafkaClient } from '@milena/kafka-client';
import { createTopics, describeConfigs, incrementalAlterConfigs } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import type { Logger } from '@milena/platform';

const REPLICATION_FACTOR_DEFAULT = 3;
const CREATION_TIMEOUT_MS = 3_000;
const TOPIC_RESOURCE = 2;
const SET_OPERATION = 0;
const PROTECTED_KEY = 'schema.registry.topic.protected';

export interface SchemasTopicOptions {
  /** The registry's own client. Closing it stops the log. */
  readonly client: KafkaClient;
  readonly logger: Logger;
  /** Name of the topic, usually `_schemas`. */
  readonly topic: string;
  /** Replication factor of a new topic, which is never lowered. If undefined: 3, or `registeredBrokers` if that is less. */
  readonly replicationFactor: number | undefined;
  /** The number of registered brokers, fenced ones included. */
  readonly registeredBrokers: () => number;
}

/** Creates the schemas topic. Succeeds too if another instance has created it. */
export async function createSchemasTopic(options: SchemasTopicOptions): Promise<Result<void>> {
  const { client, logger, topic } = options;
  const replicationFactor =
    options.replicationFactor ?? Math.min(REPLICATION_FACTOR_DEFAULT, Math.max(1, options.registeredBrokers()));
  const configs = Object.entries({
    'cleanup.policy': 'compact',
    // With two replicas, a minimum of two would stop all writes whenever a broker restarts.
    'min.insync.replicas': replicationFactor >= 3 ? '2' : '1',
    'unclean.leader.election.enable': 'false',
    // Writes are rare, and an id that a power failure took back would be issued again.
    'flush.messages': '1',
  }).map(([name, value]) => ({ name, value }));
  const topics = [{ name: topic, numPartitions: 1, replicationFactor, assignments: [], configs }];
  const response = await client.pool.requestAny(createTopics, { topics, timeoutMs: CREATION_TIMEOUT_MS });
  const created = response.ok ? responseResult(response.value.topics[0] ?? { errorCode: -1 }) : response;
  if (created.ok) {
    const fields = { topic, replicationFactor };
    if (replicationFactor < (options.replicationFactor ?? REPLICATION_FACTOR_DEFAULT))
      logger.warn('created schemas topic with a lower replication factor than the default', fields);
    else logger.info('created schemas topic', fields);
  } else if (created.error.code !== 'TOPIC_ALREADY_EXISTS') {
    return failure(created.error.code, `Cannot create topic '${topic}': ${created.error.message}`);
  }
  return success(undefined);
}

/**
 * Checks that the schemas topic cannot lose or reorder records. Fails with INVALID_CONFIG, and the remedy, if it can.
 * `needsProtection` is false once the topic is protected, or an operator has turned the protection off.
 */
export async function checkSchemasTopic({
  client,
  topic,
}: SchemasTopicOptions): Promise<Result<{ readonly needsProtection: boolean }>> {
  const unsafe = (reason: string) =>
    failure('INVALID_CONFIG', `The registry does not write to topic '${topic}', because ${reason}.`);
  const partitions = await client.metadata.partitionCount(topic);
  if (!partitions.ok) return partitions;
  if (partitions.value !== 1) return unsafe(`it has ${partitions.value} partitions. Use a topic with one partition`);
  const required = new Map([
    ['cleanup.policy', 'compact'],
    ['unclean.leader.election.enable', 'false'],
  ]);
  const resources = [
    { resourceType: TOPIC_RESOURCE, resourceName: topic, configurationKeys: [...required.keys(), PROTECTED_KEY] },
  ];
  const response = await client.pool.requestAny(describeConfigs, { resources });
  if (!response.ok) return response;
  const described = responseResult(response.value.results[0] ?? { errorCode: -1, configs: [] });
  if (!described.ok) return described;
  for (const [key, wanted] of required) {
    const value = described.value.configs.find(({ name }) => name === key)?.value;
    if (value !== wanted) return unsafe(`${key}=${value} can lose schemas. Set ${key}=${wanted} on the topic`);
  }
  return success({ needsProtection: !described.value.configs.some(({ name }) => name === PROTECTED_KEY) });
}

/** Makes the controller reject the deletion of the schemas topic, and changes that can lose its records (decision 104). */
export async function protectSchemasTopic({ client, topic }: SchemasTopicOptions): Promise<Result<unknown>> {
  // A policy that the topic only inherits could change with the brokers' default.
  const configs = Object.entries({ 'cleanup.policy': 'compact', [PROTECTED_KEY]: 'true' }).map(([name, value]) => ({
    name,
    configOperation: SET_OPERATION,
    value,
  }));
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configs }];
  const response = await client.pool.requestAny(incrementalAlterConfigs, { resources, validateOnly: false });
  return response.ok ? responseResult(response.value.responses[0] ?? { errorCode: -1 }) : response;
}
