import { CommandFailure, configValues, printRows, tableText, type Column } from '@milena/cli-runtime';
import { throwOnError, withCluster, type ClusterOptions, type KafkaClient } from '@milena/cli-runtime/kafka';
import { checkConfigChanges } from '@milena/config-schema';
import {
  createPartitions,
  createTopics,
  deleteTopics,
  describeTopicPartitions,
  listPartitionReassignments,
  metadata,
  type ResponseOf,
} from '@milena/kafka-protocol';
import { reportedReplicationFactor, type TopicHealth } from '@milena/metadata';
import { errorName, ZERO_UUID } from '@milena/model';
import { printWarnings } from '../print-warnings';
import { mayDescribeCluster } from './may-describe-cluster';
import { readTopicConfig } from './read-topic-config';
import { healthOfTopics } from './topic-health';

/** Timeout of a topic change request, which the broker forwards to the controller. */
const CHANGE_TIMEOUT_MS = 15_000;
/** Extra time that the client waits, so that the broker's own timeout error arrives first. */
const GRACE_MS = 5_000;
const CHANGE_BOUNDS = { timeoutMs: CHANGE_TIMEOUT_MS + GRACE_MS };
/** A broker limits the elements of a request, so for more topics the CLI lists all reassignments. */
const NAMED_TOPICS_MAX = 10_000;

export interface CreateOptions extends ClusterOptions {
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly config: readonly string[];
  readonly ifNotExists?: true;
}

interface TopicRow {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: number;
  readonly replicationFactor: number;
}

const TOPIC_COLUMNS: readonly Column<TopicRow>[] = [
  { heading: 'TOPIC', cell: ({ name }) => name },
  { heading: 'PARTITIONS', cell: ({ partitions }) => partitions },
  { heading: 'REPLICATION', cell: ({ replicationFactor }) => replicationFactor },
  { heading: 'ID', cell: ({ topicId }) => topicId },
];

/** `milena topic create <name>`. */
export async function createTopic(name: string, options: CreateOptions): Promise<void> {
  const configs = configValues(options.config, '--config');
  const { partitions: numPartitions = -1, replicationFactor = -1 } = options;
  const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs }];
  await withCluster(options, async ({ any: client }) => {
    const body = { topics, timeoutMs: CHANGE_TIMEOUT_MS };
    const response = await client.request(createTopics, body, CHANGE_BOUNDS);
    const [topic] = response.topics;
    if (topic === undefined)
      throw new CommandFailure(1, `topic ${name}: missing from the broker's CreateTopics response`);
    const exists = errorName(topic.errorCode) === 'TOPIC_ALREADY_EXISTS';
    if (exists && options.ifNotExists === true) {
      const rows = await topicRows(client, await describe(client, [name]));
      return await printRows(options.output, rows, TOPIC_COLUMNS, rows[0]);
    }
    const hint = 'The topic exists; inspect it with milena topic describe, or pass --if-not-exists';
    throwOnError(`topic ${name}`, topic.errorCode, exists ? hint : topic.errorMessage);
    const row = {
      name,
      topicId: topic.topicId,
      partitions: topic.numPartitions,
      replicationFactor: topic.replicationFactor,
    };
    await printRows(options.output, [row], TOPIC_COLUMNS, row);
    // The response has -1 if the user may not describe the topic's configs.
    const factor = [topic.replicationFactor, replicationFactor].find((each) => each > 0);
    const checked = checkConfigChanges({ type: 'TOPIC', ownKeys: undefined, replicationFactor: factor }, configs);
    if (checked.ok) printWarnings(checked.value);
  });
}

const HEALTH_COLUMN: Column<TopicRow & { readonly health: TopicHealth['state']; readonly affectedPartitions: number }> =
  {
    heading: 'HEALTH',
    cell: ({ health, affectedPartitions }) => (health === 'healthy' ? health : `${affectedPartitions} ${health}`),
  };

/** `milena topic list`. */
export async function listTopics(options: ClusterOptions & { readonly unhealthy?: true }): Promise<void> {
  await withCluster(options, async ({ any: client }) => {
    const response = await client.request(metadata, { topics: null, allowAutoTopicCreation: false });
    throwOnError('topics', response.errorCode);
    const healthOf = await healthOfTopics(client, response.topics);
    const rows = (await topicRows(client, response.topics))
      .map((row) => {
        const { state = 'healthy', partitionCount = 0 } = healthOf.get(row.name) ?? {};
        return { ...row, health: state, affectedPartitions: partitionCount };
      })
      .filter(({ health }) => options.unhealthy !== true || health !== 'healthy')
      .sort((left, right) => (left.name < right.name ? -1 : 1));
    await printRows(options.output, rows, [...TOPIC_COLUMNS, HEALTH_COLUMN]);
  });
}

type DescribedTopic = ResponseOf<typeof describeTopicPartitions>['topics'][number];
type DescribedPartition = DescribedTopic['partitions'][number];

/** `milena topic describe <name>...`. */
export async function describeTopics(names: readonly string[], options: ClusterOptions): Promise<void> {
  await withCluster(options, async (cluster) => {
    const client = cluster.any;
    const topics = await describe(client, names);
    const rows = topics.flatMap((topic) =>
      topic.partitions.map((partition) => ({ name: topic.name ?? '', partition })),
    );
    const summaries = await topicRows(client, topics);
    const tiered = await tieredTopics(client, topics);
    // Loaded only if it is needed, because Protobuf would delay the start of every topic command.
    const tiering = tiered.length === 0 ? undefined : await import('./topic-tiering.js');
    const remote = (await tiering?.queryTiering(cluster, tiered)) ?? [];
    const tieringOf = tiering?.tieringJson(remote);
    const json = topics.map((topic, index) => ({
      ...summaries[index],
      ...(topic.mirrorState !== '' && { mirror: { link: topic.mirrorLink, state: topic.mirrorState } }),
      partitions: topic.partitions.map((partition) => ({
        partition: partition.partitionIndex,
        leader: partition.leaderId,
        leaderEpoch: partition.leaderEpoch,
        replicas: partition.replicaNodes,
        isr: partition.isrNodes,
        offline: partition.offlineReplicas,
        ...tieringOf?.(topic.name ?? '', partition.partitionIndex),
      })),
    }));
    await printRows(options.output, rows, PARTITION_COLUMNS, json);
    if (options.output !== 'table') return;
    const mirrors = topics.filter(({ mirrorState }) => mirrorState !== '');
    if (mirrors.length > 0) process.stdout.write(`\n${tableText(mirrors, MIRROR_COLUMNS)}`);
    if (tiering !== undefined) process.stdout.write(tiering.tieringText(remote));
  });
}

/** Returns the tiered ones among `topics`. Makes no request that would be denied, which the broker would audit. */
async function tieredTopics(client: KafkaClient, topics: readonly DescribedTopic[]) {
  const named = topics.map(({ name, partitions }) => ({ name: name ?? '', partitions }));
  const values = await readTopicConfig(
    client,
    named.map(({ name }) => name),
    'remote.storage.enable',
  );
  const tiered = named.filter(({ name }) => values.get(name) === 'true');
  if (tiered.length === 0 || (await mayDescribeCluster(client))) return tiered;
  printWarnings(['the tiered storage of a topic is shown only with DESCRIBE on the cluster']);
  return [];
}

const PARTITION_COLUMNS: readonly Column<{ readonly name: string; readonly partition: DescribedPartition }>[] = [
  { heading: 'TOPIC', cell: ({ name }) => name },
  { heading: 'PARTITION', cell: ({ partition }) => partition.partitionIndex },
  { heading: 'LEADER', cell: ({ partition }) => (partition.leaderId < 0 ? 'none' : partition.leaderId) },
  { heading: 'EPOCH', cell: ({ partition }) => partition.leaderEpoch },
  { heading: 'REPLICAS', cell: ({ partition }) => partition.replicaNodes.join(',') },
  { heading: 'ISR', cell: ({ partition }) => partition.isrNodes.join(',') },
];

const MIRROR_COLUMNS: readonly Column<DescribedTopic>[] = [
  { heading: 'MIRROR TOPIC', cell: ({ name }) => name ?? '' },
  { heading: 'LINK', cell: ({ mirrorLink }) => mirrorLink || undefined },
  { heading: 'STATE', cell: ({ mirrorState }) => mirrorState },
  {
    heading: 'WRITABLE',
    cell: ({ mirrorState }) => (['promoted', 'failed-over'].includes(mirrorState) ? 'yes' : 'no'),
  },
];

const DELETED_COLUMNS: readonly Column<{ readonly name: string; readonly topicId: string }>[] = [
  { heading: 'DELETED', cell: ({ name }) => name },
  { heading: 'ID', cell: ({ topicId }) => topicId },
];

/** `milena topic delete <name>...`. */
export async function removeTopics(names: readonly string[], options: ClusterOptions): Promise<void> {
  await withCluster(options, async ({ any: client }) => {
    const body = {
      topics: names.map((name) => ({ name, topicId: ZERO_UUID })),
      topicNames: names,
      timeoutMs: CHANGE_TIMEOUT_MS,
    };
    const { responses } = await client.request(deleteTopics, body, CHANGE_BOUNDS);
    const deleted = responses.filter(({ errorCode }) => errorCode === 0);
    const rows = deleted.map((topic) => ({ name: topic.name ?? '', topicId: topic.topicId }));
    if (rows.length > 0) await printRows(options.output, rows, DELETED_COLUMNS);
    for (const topic of responses) throwOnError(`topic ${topic.name ?? ''}`, topic.errorCode, topic.errorMessage);
  });
}

/** `milena topic add-partitions <name>`. `total` is the new partition count. */
export async function addPartitions(name: string, options: ClusterOptions & { readonly total: number }): Promise<void> {
  await withCluster(options, async ({ any: client }) => {
    const topics = [{ name, count: options.total, assignments: null }];
    const body = { topics, timeoutMs: CHANGE_TIMEOUT_MS, validateOnly: false };
    const { results } = await client.request(createPartitions, body, CHANGE_BOUNDS);
    throwOnError(`topic ${name}`, results[0]?.errorCode ?? 0, results[0]?.errorMessage);
    const rows = await topicRows(client, await describe(client, [name]));
    await printRows(options.output, rows, TOPIC_COLUMNS, rows[0]);
  });
}

async function describe(client: KafkaClient, names: readonly string[]): Promise<readonly DescribedTopic[]> {
  const topics = new Map<string, DescribedTopic>();
  let cursor: ResponseOf<typeof describeTopicPartitions>['nextCursor'] = null;
  do {
    const page: ResponseOf<typeof describeTopicPartitions> = await client.request(describeTopicPartitions, {
      topics: names.map((name) => ({ name })),
      cursor,
    });
    for (const topic of page.topics) {
      throwOnError(`topic ${topic.name ?? ''}`, topic.errorCode);
      const before = topics.get(topic.topicId);
      const partitions = [...(before?.partitions ?? []), ...topic.partitions];
      topics.set(topic.topicId, { ...topic, partitions });
    }
    cursor = page.nextCursor;
  } while (cursor !== null);
  return [...topics.values()];
}

interface ListedTopic extends Pick<DescribedTopic, 'name' | 'topicId'> {
  readonly partitions: readonly Pick<DescribedPartition, 'partitionIndex' | 'replicaNodes'>[];
}

const isFirst = ({ partitionIndex }: { readonly partitionIndex: number }): boolean => partitionIndex === 0;

/** Lists the reassignments of the topics, or none if that would be denied, which the broker would audit. */
async function visibleReassignments(client: KafkaClient, topics: readonly ListedTopic[]) {
  if (!(await mayDescribeCluster(client))) return [];
  const named = topics.map(({ name }) => ({ name: name ?? '', partitionIndexes: [0] }));
  const body = { topics: named.length > NAMED_TOPICS_MAX ? null : named };
  // Like Kafka's tool, ignore an error: the topics can be shown without a controller.
  return (await client.request(listPartitionReassignments, body)).topics;
}

async function topicRows(client: KafkaClient, topics: readonly ListedTopic[]): Promise<TopicRow[]> {
  const reassigning = await visibleReassignments(client, topics);
  const reassignments = new Map(reassigning.map(({ name, partitions }) => [name, partitions.find(isFirst)]));
  return topics.map(({ name, topicId, partitions }) => {
    const replicas = partitions.find(isFirst)?.replicaNodes ?? [];
    const first = reassignments.get(name ?? '') ?? { replicas, addingReplicas: [] };
    const replicationFactor = reportedReplicationFactor(first);
    return { name: name ?? '', topicId, partitions: partitions.length, replicationFactor };
  });
}
