// A source Kafka and a Milena cluster, with the commands and the status of the link between them.
import { setTimeout as delay } from 'node:timers/promises';
import type { MirrorLink, MirrorPartition, MirrorTopic } from '@milena/proto/admin/mirror';
import kafkajs, { type ITopicConfig } from 'kafkajs';
import { gatewayCaller } from '../admin-api-page/run-section.ts';
import type { StartCluster } from '../case-context.ts';
import type { SparseJson } from '../clients/admin-messages.ts';
import { readAll } from '../clients/kcat.ts';
import type { ClusterOptions, Cluster } from '../cluster.ts';
import { expect, until, withDetails } from '../process.ts';
import { administer } from '../tiered-storage/restore.ts';
import { startSourceKafka, type SourceKafka } from './source-kafka.ts';

export type LinkStatus = SparseJson<MirrorLink>;
type TopicStatus = SparseJson<MirrorTopic>;
type PartitionStatus = SparseJson<MirrorPartition>;

const LINK = 'prod';
const LINK_NAME = `mirrorLinks/${LINK}`;
const WITHIN_MS = 90_000;

/** Starts both clusters, runs `work`, and stops them. The link does not exist until `createLink`. */
export async function withLinkedClusters(
  {
    startCluster,
    ...options
  }: { startCluster: StartCluster; source?: Parameters<typeof startSourceKafka>[0]; cluster?: ClusterOptions },
  work: (clusters: LinkedClusters) => Promise<void>,
) {
  const source = await startSourceKafka(options.source);
  let cluster;
  try {
    const set = ['mirror.sync.interval.ms=1000', ...(options.cluster?.set ?? [])];
    const defaults = { controllers: 1, brokers: 1, gateways: 1, readyWithinMs: 180_000 };
    cluster = await startCluster({ ...defaults, ...options.cluster, set });
    await work(new LinkedClusters(source, cluster));
  } finally {
    await cluster?.stop();
    await source.stop();
  }
}

export class LinkedClusters {
  readonly source: SourceKafka;
  readonly cluster: Cluster;
  readonly call: ReturnType<typeof gatewayCaller>;

  constructor(source: SourceKafka, cluster: Cluster) {
    this.source = source;
    this.cluster = cluster;
    this.call = gatewayCaller(cluster);
  }

  /** Runs `milena mirror COMMAND LINK OPTION…`, given without the link, and returns its output and error output. */
  async mirror(words: string, exitCode = 0) {
    const [command, ...options] = words.split(' ');
    const args = ['mirror', command!, LINK, ...options];
    const { code, stdout, stderr } = await administer(this.cluster, args, { anyExit: true });
    expect(code === exitCode, `milena ${args.join(' ')} exited with ${code}, not ${exitCode}\n${stdout}${stderr}`);
    return { stdout, stderr };
  }

  createLink(options = '--topics .*') {
    return this.mirror(
      `create --source ${this.source.secureBootstrap} --source-config ${this.source.configFile} ${options}`,
    );
  }

  /** Creates topics at the source, from their names to their configs, and waits for their leaders. */
  async createSourceTopics(
    configs: Record<string, Record<string, string>>,
    layout: Omit<ITopicConfig, 'topic'> = { numPartitions: 1 },
  ) {
    const entries = (config: Record<string, string>) =>
      Object.entries(config).map(([name, value]) => ({ name, value }));
    const topics = Object.entries(configs).map(([topic, config]) => ({
      topic,
      configEntries: entries(config),
      ...layout,
    }));
    await this.source.admin.createTopics({ topics, waitForLeaders: false, timeout: WITHIN_MS });
    for (const { topic } of topics)
      await until(`the leaders of ${topic}`, WITHIN_MS, () =>
        this.source.admin.fetchTopicOffsets(topic).catch(() => false),
      );
  }

  /** Writes one batch with these values to partition 0 of a source topic. */
  async produce(topic: string, ...values: string[]) {
    const producer = this.source.client.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
    await producer.connect();
    const messages = values.map((value) => ({ partition: 0, value }));
    await producer.send({ topic, messages }).finally(() => producer.disconnect());
  }

  /** The committed records of a mirror topic, as `OFFSET VALUE`. */
  async read(topic: string) {
    return (await readAll(this.cluster.bootstrap, topic, { timeoutMs: WITHIN_MS })).map(
      ([, offset, value]) => `${offset} ${value}`,
    );
  }

  /** Waits until the link coordinator has run a whole round that began after this call. */
  async untilSynced() {
    for (let rounds = 0; rounds < 2; rounds += 1) {
      const { lastSyncTime } = await this.link();
      await this.untilLink((link) => link.lastSyncTime !== lastSyncTime);
    }
  }

  /** The link as GetMirrorLink returns it. */
  async link() {
    return (await this.call('MirrorService/GetMirrorLink', { name: LINK_NAME })).mirrorLink!;
  }

  /** The link's topics as ListMirrorTopics returns them, by name. */
  async topics() {
    const { mirrorTopics = [] } = await this.call('MirrorService/ListMirrorTopics', { parent: LINK_NAME });
    return Object.fromEntries(mirrorTopics.map((topic) => [topic.name!.replace('topics/', ''), topic]));
  }

  /** The partitions of a topic as ListMirrorPartitions returns them; none before the topic is mirrored. */
  async partitions(topic: string) {
    const { mirrorPartitions = [] } = await this.call('MirrorService/ListMirrorPartitions', { parent: LINK_NAME });
    return mirrorPartitions.filter((partition) => partition.topic === `topics/${topic}`);
  }

  untilLink(condition: (link: LinkStatus) => boolean) {
    return untilStatus('the link', () => this.link(), condition);
  }

  untilTopic(topic: string, condition: (topic: TopicStatus) => boolean) {
    return untilStatus(topic, async () => (await this.topics())[topic], condition);
  }

  /** Waits for the status of partition 0. */
  untilPartition(topic: string, condition: (partition: PartitionStatus) => boolean) {
    return untilStatus(`${topic}-0`, async () => (await this.partitions(topic))[0], condition);
  }

  /** Waits until the high watermarks of a topic have reached those that the source has now. */
  async untilMirrored(topic: string) {
    const ends = await this.source.admin.fetchTopicOffsets(topic);
    const isMirrored = (partitions: readonly PartitionStatus[]) =>
      ends.every(({ partition, high }) => Number(partitions[partition]?.endOffset) >= Number(high));
    await untilStatus(`${topic}, which ends at ${JSON.stringify(ends)}`, () => this.partitions(topic), isMirrored);
  }
}

/** Polls until the status meets `condition`, and returns it. A failure shows the condition and the last status. */
export function untilStatus<Status>(
  subject: string,
  read: () => Promise<Status | undefined>,
  condition: (status: Status) => boolean,
) {
  let last: Status | Error | undefined;
  return until(`${condition} of ${subject}`, WITHIN_MS, async () => {
    last = await read().catch((error: Error) => error);
    if (last !== undefined && !(last instanceof Error) && condition(last)) return last;
    await delay(250);
    return undefined;
  }).catch((error: Error) => {
    throw withDetails(error, `last status: ${last instanceof Error ? last.message : JSON.stringify(last)}`);
  });
}
