import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import { gatewayCaller } from '../harness/admin-api-page/run-section.ts';
import type { Note } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { RecordingKafkaClient } from '../harness/differential/kafka-protocol/recording-kafka-client.ts';
import type { LinkStatus } from '../harness/mirror/linked-clusters.ts';
import { expect, until } from '../harness/process.ts';
import { administer } from '../harness/tiered-storage/restore.ts';

export const title = 'a link mirrors, verifies and promotes 10,000 topics and 10,000 groups';
export const needs = ['rawClient'];
export const tier = 'full';
export const timeoutMs = 1_200_000;
export const isAlone = true;

const COUNT = 10_000;
const TOPICS_PER_REQUEST = 500;
/** The topics with a record. Group N has offset 1 in topic N modulo this. */
const WRITTEN_COUNT = 100;

async function fill(source: Cluster) {
  const kafka = new kafkajs.Kafka({ brokers: source.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING });
  const admin = kafka.admin();
  for (let first = 0; first < COUNT; first += TOPICS_PER_REQUEST) {
    const topics = Array.from({ length: TOPICS_PER_REQUEST }, (_, index) => ({
      topic: `t${first + index}`,
      numPartitions: 1,
    }));
    await admin.createTopics({ topics, waitForLeaders: false, timeout: 30_000 });
  }
  await admin.disconnect();
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  await producer.connect();
  const topicMessages = Array.from({ length: WRITTEN_COUNT }, (_, index) => ({
    topic: `t${index}`,
    messages: [{ value: 'a' }],
  }));
  await producer.sendBatch({ topicMessages }).finally(() => producer.disconnect());
  const broker = new RecordingKafkaClient(source.bootstrap, '');
  // This creates the offsets topic.
  await broker.request('FindCoordinator', 4, { CoordinatorType: 0, CoordinatorKeys: ['g0'] });
  for (let index = 0; index < COUNT; index += 1) {
    const Partitions = [{ Partition: 0, Offset: 1, LeaderEpoch: -1, Metadata: '' }];
    const request = {
      Group: `g${index}`,
      Generation: -1,
      Topics: [{ Topic: `t${index % WRITTEN_COUNT}`, Partitions }],
    };
    await until(`the commit of g${index}`, 30_000, async () => {
      const { Topics } = await broker.request('OffsetCommit', 7, request);
      return Topics?.[0].Partitions[0].ErrorCode === 0;
    });
  }
  broker.close();
}

export async function run(note: Note) {
  const layout = { controllers: 1, brokers: 1 };
  const source = await startCluster(layout);
  let cluster: Cluster | undefined;
  const timed = async (what: string, work: () => Promise<unknown>) => {
    const startMs = performance.now();
    await work();
    note(`${what}: ${Math.round(performance.now() - startMs)} ms`);
  };
  try {
    await fill(source);
    cluster = await startCluster({ ...layout, brokers: 2, gateways: 1 });
    const call = gatewayCaller(cluster);
    const mirror = (...args: string[]) => administer(cluster!, ['mirror', ...args], { timeoutMs: 600_000 });
    const link = async () => (await call('MirrorService/GetMirrorLink', { name: 'mirrorLinks/prod' })).mirrorLink!;
    const untilLink = (what: string, condition: (link: LinkStatus) => boolean) =>
      timed(what, () => until(what, 300_000, async () => condition(await delay(1_000).then(link))));

    await mirror('create', 'prod', '--source', source.bootstrap, '--topics', 't.*');
    await untilLink('mirroring all topics', ({ topicCount, lag }) => topicCount === COUNT && lag === '0');
    for (const round of ['a round', 'the next round', 'the third round']) {
      const before = await link();
      await untilLink(round, ({ lastSyncTime }) => lastSyncTime !== before.lastSyncTime);
    }
    await timed('verify', async () => {
      const { groupOffsets }: CliOutputs['mirror verify'] = JSON.parse(
        (await mirror('verify', 'prod', '-o', 'json')).stdout,
      );
      expect(groupOffsets!.groupCount === COUNT, `verify compared ${JSON.stringify(groupOffsets)}`);
    });
    await timed('promote', () => mirror('promote', 'prod'));
    const { state, readOnlyTopicCount = 0 } = await link();
    expect(
      state === 'STATE_PROMOTED' && readOnlyTopicCount === 0,
      `${state}, with ${readOnlyTopicCount} read-only topics`,
    );
    for (const index of [0, COUNT - 1]) {
      const { offsets } = await call('GroupService/ListGroupOffsets', { parent: `groups/g${index}` });
      expect(offsets?.[0]?.committedOffset === '1', `group g${index} has the offsets ${JSON.stringify(offsets)}`);
    }
  } finally {
    await cluster?.stop();
    await source.stop();
  }
}
