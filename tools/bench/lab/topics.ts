import { connectToBroker, throwOnError, type KafkaClient } from '@milena/cli-runtime/kafka';
import { createTopics, deleteTopics, electLeaders } from '@milena/kafka-protocol';
import { ZERO_UUID } from '@milena/model';
import { until } from '../../../apps/milena/src/dev/until.ts';
import type { LabCluster } from './lab-cluster.ts';
import type { LabNode } from './lab-node.ts';
import { awaitMetadataOnAllBrokers, type ReportedTopic } from './watch-brokers.ts';

/** Maximum partitions per topic, so that a Metadata request for one topic takes only milliseconds. */
const TOPIC_PARTITIONS_MAX = 1_000;
const REPLICAS = 3;
const TIMEOUT_MS = 120_000;
const BOUNDS = { timeoutMs: TIMEOUT_MS + 10_000 };
const PREFERRED = 0;

/** Creates a topic with replication factor 3, so that every broker has a replica of every partition. */
export async function createLabTopic(broker: LabNode, name: string, numPartitions: number): Promise<void> {
  const topic = { name, numPartitions, replicationFactor: REPLICAS, assignments: [], configs: [] };
  await withClient(broker, async (client) => {
    const { topics } = await client.request(createTopics, { topics: [topic], timeoutMs: TIMEOUT_MS }, BOUNDS);
    throwOnError(`topic ${name}`, topics[0]?.errorCode ?? 0, topics[0]?.errorMessage);
  });
}

export async function deleteTopic(broker: LabNode, name: string): Promise<void> {
  const body = { topics: [{ name, topicId: ZERO_UUID }], topicNames: [name], timeoutMs: TIMEOUT_MS };
  await withClient(broker, async (client) => {
    const { responses } = await client.request(deleteTopics, body, BOUNDS);
    throwOnError(`topic ${name}`, responses[0]?.errorCode ?? 0, responses[0]?.errorMessage);
  });
}

/** Whether a topic exists with `count` partitions, each led by one of `leaders`. */
export function isLed({ errorCode, partitions }: ReportedTopic, count: number, leaders: ReadonlySet<number>): boolean {
  return errorCode === 0 && partitions.length === count && partitions.every(({ leaderId }) => leaders.has(leaderId));
}

/** The background topics that bring a cluster to the size being measured. */
export class BackgroundTopics {
  readonly #topics: { readonly name: string; readonly partitions: number }[] = [];

  private readonly cluster: LabCluster;

  constructor(cluster: LabCluster) {
    this.cluster = cluster;
  }

  get topics(): readonly string[] {
    return this.#topics.map(({ name }) => name);
  }

  get partitions(): number {
    return this.#topics.reduce((sum, { partitions }) => sum + partitions, 0);
  }

  /** Creates topics until the cluster has `total` partitions. */
  async growTo(total: number): Promise<void> {
    const [broker] = this.cluster.brokers;
    while (broker !== undefined && this.partitions < total) {
      this.cluster.waitLimits.signal.throwIfAborted();
      const topic = {
        name: `lab-${this.#topics.length}`,
        partitions: Math.min(total - this.partitions, TOPIC_PARTITIONS_MAX),
      };
      await createLabTopic(broker, topic.name, topic.partitions);
      this.#topics.push(topic);
    }
  }

  /** Waits until every broker reports a full ISR and the preferred leader for every partition. */
  async settle(): Promise<void> {
    const { brokers, waitLimits } = this.cluster;
    const { topics } = this;
    const inSync = ({ partitions }: ReportedTopic) => partitions.every(({ isrNodes }) => isrNodes.length === REPLICAS);
    await awaitMetadataOnAllBrokers(brokers, { topics, what: 'all replicas in sync', holds: inSync }, waitLimits);
    await withClient(await this.cluster.controller(), (client) =>
      until('preferred leaders to be elected', waitLimits, () => electPreferred(client)),
    );
    const preferred = ({ partitions }: ReportedTopic) =>
      partitions.every(({ leaderId, replicaNodes }) => leaderId === replicaNodes[0]);
    await awaitMetadataOnAllBrokers(brokers, { topics, what: 'preferred leaders', holds: preferred }, waitLimits);
  }
}

/**
 * Runs one preferred leader election, which moves a limited number of leaders. Returns undefined if some remain to be
 * moved.
 */
async function electPreferred(client: KafkaClient): Promise<true | undefined> {
  const everything = { electionType: PREFERRED, topicPartitions: null, timeoutMs: TIMEOUT_MS };
  const { errorCode, replicaElectionResults } = await client.request(electLeaders, everything, BOUNDS);
  throwOnError('election', errorCode);
  const outcomes = replicaElectionResults.flatMap(({ partitionResult }) => partitionResult);
  return outcomes.every((outcome) => outcome.errorCode === 0) || undefined;
}

async function withClient<Value>(broker: LabNode, run: (client: KafkaClient) => Promise<Value>): Promise<Value> {
  const client = await connectToBroker(broker.endpoint('PLAINTEXT'));
  try {
    return await run(client);
  } finally {
    client.close();
  }
}
