// What can happen at the source of a link, and what the mirror must then do. Each scenario has its own topic.
import { deepStrictEqual, equal, match, rejects } from 'node:assert/strict';
import { closeSync, openSync, writeSync } from 'node:fs';
import { crc32c } from '@node-rs/crc32';
import kafkajs, { type Admin, type PartitionMetadata } from 'kafkajs';
import { batchesIn, flip, type StoredBatch } from '../bit-rot/segment-bytes.ts';
import type { Note } from '../case-context.ts';
import type { CliOutputs } from '../clients/cli-outputs.ts';
import { produceLines } from '../clients/kcat.ts';
import type { KmsgResult } from '../differential/kafka-protocol/kmsg-responses.ts';
import { rawClient } from '../prerequisites.ts';
import { expect, run } from '../process.ts';
import { kafkajsSecurity } from '../secured/client-security.ts';
import { administer } from '../tiered-storage/restore.ts';
import { compareReplicas, sourceDirectory, untilIdentical } from './compare-replicas.ts';
import { untilStatus, type LinkedClusters } from './linked-clusters.ts';
import { linkAcl } from './source-kafka.ts';

type Scenario = (clusters: LinkedClusters, topic: string) => Promise<void>;

/** The exit code of `milena mirror verify` if it has found a difference. */
const DIFFERS = 4;
const ORIGINAL = ['0 a', '1 b', '2 c'];

/** Broker settings with which the source notices a killed broker soon, and compacts soon. */
export const SOURCE_SETTINGS = {
  'log.cleaner.backoff.ms': '500',
  'broker.session.timeout.ms': '6000',
  'zookeeper.session.timeout.ms': '6000',
};

/** Creates a topic on the first two brokers of the source, and waits until its records `ORIGINAL` are mirrored. */
async function mirrorTopic(clusters: LinkedClusters, topic: string, config = {}) {
  await clusters.createSourceTopics({ [topic]: config }, { replicaAssignment: [{ partition: 0, replicas: [1, 2] }] });
  await clusters.produce(topic, 'a', 'b', 'c');
  await clusters.untilMirrored(topic);
}

/** Runs `work` while the topic is paused. */
async function whilePaused(clusters: LinkedClusters, topic: string, work: () => Promise<void>) {
  await clusters.mirror(`pause --topic ${topic}`);
  await clusters.untilSynced();
  await work();
  await clusters.mirror(`resume --topic ${topic}`);
}

async function deleteRecords({ source }: LinkedClusters, topic: string, offset: number) {
  await source.admin.fetchTopicOffsets(topic); // KafkaJS needs the topic in its metadata cache
  await source.admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: `${offset}` }] });
}

/** Changes the `consumer_byte_rate` of the link's user. KafkaJS has no such request. */
async function alterQuota({ source }: LinkedClusters, operation: { Value: number } | { Remove: true }) {
  const entry = { Entity: [{ Type: 'user', Name: 'mirror' }], Ops: [{ Key: 'consumer_byte_rate', ...operation }] };
  const input = `${JSON.stringify({ api: 'AlterClientQuotas', version: 1, body: { Entries: [entry] }, timeoutMs: 30_000 })}\n`;
  const { stdout } = await run(rawClient(), [source.nodes[0]!.address], {
    input,
    env: { CONFORMANCE_CLIENT_SECURITY: undefined },
  });
  const { Entries }: { Entries: KmsgResult[] } = JSON.parse(stdout);
  equal(Entries[0]!.ErrorCode, 0);
}

/** Calls the Milena cluster with a KafkaJS admin client. */
async function withAdmin<Result>({ cluster }: LinkedClusters, use: (admin: Admin) => Promise<Result>) {
  const options = { brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING, ...kafkajsSecurity() };
  const admin = new kafkajs.Kafka(options).admin();
  await admin.connect();
  return use(admin).finally(() => admin.disconnect());
}

function committedOffset(clusters: LinkedClusters, groupId: string, topic: string) {
  return withAdmin(
    clusters,
    async (admin) => (await admin.fetchOffsets({ groupId, topics: [topic] }))[0]!.partitions[0]!.offset,
  );
}

async function partitionsAndConfigs(clusters: LinkedClusters, topic: string) {
  const { admin } = clusters.source;
  await mirrorTopic(clusters, topic, { 'retention.ms': '-1' });
  await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
  await clusters.untilTopic(topic, ({ partitionCount }) => partitionCount === 2);
  const resource = { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic };
  const configs = async () => {
    const resources = [{ ...resource, configNames: ['max.message.bytes', 'retention.ms'] }];
    const response = await withAdmin(clusters, (local) => local.describeConfigs({ resources, includeSynonyms: false }));
    return Object.fromEntries(response.resources[0]!.configEntries.map((each) => [each.configName, each.configValue]));
  };
  equal((await configs())['retention.ms'], '-1');
  // AlterConfigs also resets retention.ms to the source's default.
  const configEntries = [{ name: 'max.message.bytes', value: '3000000' }];
  await admin.alterConfigs({ validateOnly: false, resources: [{ ...resource, configEntries }] });
  await untilStatus(
    topic,
    configs,
    (now) => now['max.message.bytes'] === '3000000' && now['retention.ms'] === '604800000',
  );
  // This batch is larger than the default limits of a fetch and of a topic.
  await clusters.produce(topic, 'x'.repeat(2_500_000));
  await untilIdentical(clusters, topic);
  // The source's defaults include keys that Milena does not know. They are no problem.
  const { problems = [] } = await clusters.link();
  deepStrictEqual(
    problems.filter((problem) => problem.includes(topic)),
    [],
  );
}

async function localTopicWithTheSameName(clusters: LinkedClusters, topic: string) {
  await administer(clusters.cluster, ['topic', 'create', topic]);
  await produceLines(clusters.cluster.bootstrap, topic, 'local\n');
  await clusters.createSourceTopics({ [topic]: {} });
  await clusters.produce(topic, 'a', 'b', 'c');
  await clusters.untilLink(({ problems = [] }) => problems.some((problem) => problem.includes(topic)));
  deepStrictEqual(await clusters.read(topic), ['0 local']);
  await administer(clusters.cluster, ['topic', 'delete', topic]);
  await clusters.untilMirrored(topic);
  deepStrictEqual(await clusters.read(topic), ORIGINAL);
}

async function logStartInsideABatch(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  await deleteRecords(clusters, topic, 1);
  const { missedOffsetCount } = await clusters.untilPartition(topic, ({ startOffset }) => startOffset === '1');
  equal(Number(missedOffsetCount ?? 0), 0);
  deepStrictEqual(await clusters.read(topic), ORIGINAL.slice(1));
  // A deleted mirror is created again, and its first batch then begins below the log start offset.
  await administer(clusters.cluster, ['topic', 'delete', topic]);
  await clusters.produce(topic, 'd');
  await clusters.untilMirrored(topic);
  deepStrictEqual(await clusters.read(topic), ['1 b', '2 c', '3 d']);
  equal(Number((await clusters.topics())[topic]!.missedOffsetCount ?? 0), 0);
  await clusters.mirror(`verify --topic ${topic}`);
}

async function behindRetention(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  await whilePaused(clusters, topic, async () => {
    await clusters.produce(topic, 'd', 'e');
    await clusters.produce(topic, 'f', 'g');
    await deleteRecords(clusters, topic, 6);
  });
  await clusters.untilMirrored(topic);
  await clusters.untilTopic(topic, ({ missedOffsetCount }) => missedOffsetCount === '3');
  deepStrictEqual(await clusters.read(topic), ['6 g']);
  await untilIdentical(clusters, topic);
}

async function missingPermission(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  const acl = linkAcl(`DENY ALL TOPIC ${topic}`);
  await clusters.source.admin.createAcls({ acl: [acl] });
  await clusters.untilTopic(topic, ({ errorMessage = '' }) => /authoriz/i.test(errorMessage));
  await clusters.produce(topic, 'd');
  await clusters.untilSynced();
  equal((await clusters.topics())[topic]!.state, 'STATE_MIRRORING');
  await clusters.source.admin.deleteAcls({ filters: [acl] });
  await clusters.untilMirrored(topic);
  await clusters.untilTopic(topic, ({ errorMessage }) => !errorMessage);
}

/**
 * Kafka responds to a fetch that exceeds a quota without any partition, and then mutes the connection.
 */
async function consumerQuota(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  await alterQuota(clusters, { Value: 100_000 });
  for (let batch = 0; batch < 3; batch += 1) await clusters.produce(topic, 'x'.repeat(400_000));
  await untilIdentical(clusters, topic);
  await clusters.mirror(`verify --topic ${topic}`);
  await alterQuota(clusters, { Remove: true });
}

async function deletedTopic(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  await clusters.source.admin.deleteTopics({ topics: [topic] });
  match((await clusters.untilTopic(topic, ({ state }) => state === 'STATE_FAILED')).errorMessage!, /deleted/);
  deepStrictEqual(await clusters.read(topic), ORIGINAL);
  await clusters.mirror(`failover --topic ${topic}`);
  await produceLines(clusters.cluster.bootstrap, topic, 'local\n');
  deepStrictEqual(await clusters.read(topic), [...ORIGINAL, '3 local']);
}

/**
 * The new topic has the same leader epoch, and a batch at the mirror's end offset: only its id tells it apart.
 */
async function recreatedTopic(clusters: LinkedClusters, topic: string) {
  const { admin } = clusters.source;
  await mirrorTopic(clusters, topic);
  await clusters.mirror('pause');
  await admin.deleteTopics({ topics: [topic] });
  const create = () => admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false });
  await untilStatus(`the creation of ${topic}`, create, (isCreated) => isCreated);
  await untilStatus(
    topic,
    () => admin.fetchTopicOffsets(topic),
    ([first]) => first!.high === '0',
  );
  await clusters.produce(topic, 'x', 'y', 'z');
  await clusters.produce(topic, 'foreign');
  await clusters.mirror('resume');
  await clusters.untilTopic(topic, ({ state }) => state === 'STATE_FAILED');
  deepStrictEqual(await clusters.read(topic), ORIGINAL);
}

async function corruptBatch(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  let batch: StoredBatch | undefined;
  await whilePaused(clusters, topic, async () => {
    await clusters.produce(topic, 'd');
    batch = batchesIn(await sourceDirectory(clusters.source, topic, 0))[1]!;
    flip(batch, batch.bytes.length - 2, 1);
  });
  await clusters.untilPartition(topic, ({ errorMessage = '' }) => /corrupt|CRC/i.test(errorMessage));
  deepStrictEqual(await clusters.read(topic), ORIGINAL);
  flip(batch!, batch!.bytes.length - 2, 1);
  await untilIdentical(clusters, topic);
}

/**
 * A record that differs under a valid CRC, with the same offset and leader epoch: both comparisons must fail.
 */
async function alteredBatch(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  for (const value of ['d', 'e']) await clusters.produce(topic, value);
  await untilIdentical(clusters, topic);
  await clusters.mirror(`verify --topic ${topic}`);
  const { path, position, bytes } = batchesIn(await sourceDirectory(clusters.source, topic, 0))[1]!;
  bytes.write('X', bytes.length - 2);
  bytes.writeUInt32BE(crc32c(bytes.subarray(21)), 17);
  const file = openSync(path, 'r+');
  writeSync(file, bytes, 0, bytes.length, position);
  closeSync(file);
  await rejects(compareReplicas(clusters, topic), /differs at offset 3$/);
  await rejects(compareReplicas(clusters, topic, { isCompacted: true }), /differs at offset 3$/);
  const { partitions }: CliOutputs['mirror verify'] = JSON.parse(
    (await clusters.mirror(`verify --topic ${topic} -o json`, DIFFERS)).stdout,
  );
  deepStrictEqual(
    partitions[0]!.differences.map(({ startOffset, endOffset }) => [startOffset, endOffset]),
    [['3', '4']],
  );
}

async function offsetBeyondTheMirror(clusters: LinkedClusters, topic: string) {
  const groupId = 'ahead';
  const committed = () => committedOffset(clusters, groupId, topic);
  await mirrorTopic(clusters, topic);
  // Without READ the link still sees the topic and the group's offset, but cannot fetch.
  const acl = linkAcl(`DENY READ TOPIC ${topic}`);
  await clusters.source.admin.createAcls({ acl: [acl] });
  await clusters.untilTopic(topic, ({ errorMessage = '' }) => /authoriz/i.test(errorMessage));
  await clusters.produce(topic, 'd', 'e');
  await clusters.source.cli(['group', 'reset-offsets', groupId, topic, '--to', 'end']);
  equal(await untilStatus(groupId, committed, (offset) => offset !== '-1'), '3');
  await clusters.source.admin.deleteAcls({ filters: [acl] });
  await untilStatus(groupId, committed, (offset) => offset === '5');
}

/** Opens a transaction at the source, with one record or else an offset of `groupId`. `end` commits it. */
async function openTransaction({ source }: LinkedClusters, topic: string, groupId = '') {
  const producer = source.client.producer({
    transactionalId: topic,
    transactionTimeout: 600_000,
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  const transaction = await producer.transaction();
  const topics = [{ topic, partitions: [{ partition: 0, offset: '2' }] }];
  if (groupId === '') await transaction.send({ topic, messages: [{ value: 'in-transaction' }] });
  else await transaction.sendOffsets({ consumerGroupId: groupId, topics });
  return { end: () => transaction.commit().finally(() => producer.disconnect()) };
}

async function promotionWithOpenTransaction(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  const transaction = await openTransaction(clusters, topic);
  await clusters.mirror(`promote --topic ${topic} --idle 1s --no-wait`);
  await clusters.untilTopic(topic, ({ waitingFor = '' }) => /transaction/.test(waitingFor));
  deepStrictEqual(await clusters.read(topic), ORIGINAL);
  await transaction.end();
  await clusters.untilTopic(topic, ({ state }) => state === 'STATE_PROMOTED');
  await produceLines(clusters.cluster.bootstrap, topic, 'local\n');
  await clusters.produce(topic, 'late', 'later');
  await clusters.untilTopic(topic, ({ lateOffsetCount }) => lateOffsetCount === '2');
  deepStrictEqual(await clusters.read(topic), [...ORIGINAL, '3 in-transaction', '5 local']);
}

/**
 * Kafka reports the pending offset of a partition without a committed one only if the request names the partition.
 */
async function promotionWithPendingFirstOffset(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  const transaction = await openTransaction(clusters, topic, 'pending');
  await clusters.mirror(`promote --topic ${topic} --idle 1s --no-wait`);
  await clusters.untilTopic(topic, ({ waitingFor = '' }) => /group 'pending'.*unstable/i.test(waitingFor));
  await transaction.end();
  await clusters.untilTopic(topic, ({ state }) => state === 'STATE_PROMOTED');
  equal(await committedOffset(clusters, 'pending', topic), '2');
}

async function expiredTombstone(clusters: LinkedClusters, topic: string) {
  const { source } = clusters;
  const config = { 'delete.retention.ms': '100', 'segment.ms': '100', 'min.cleanable.dirty.ratio': '0' };
  await clusters.createSourceTopics({
    [topic]: { 'cleanup.policy': 'compact', 'segment.bytes': '1048576', ...config },
  });
  const kcat = (args: string[], input?: string) =>
    run('kcat', ['-b', source.nodes[0]!.address, '-t', topic, ...args], { input, env: { KCAT_CONFIG: undefined } });
  const write = (line: string) => kcat(['-P', '-K:', '-Z'], line);
  const sourceKeys = async () => (await kcat(['-C', '-e', '-q', '-f', '%k '])).stdout;
  await write('deleted:a\n');
  await clusters.untilMirrored(topic);
  await whilePaused(clusters, topic, async () => {
    await write('deleted:\n');
    // Kafka 2.8 removes a tombstone only from a segment that it cannot merge with the later ones.
    const fill = () => write(`${crypto.randomUUID()}:${'x'.repeat(600_000)}\n`);
    await untilStatus(
      topic,
      () => fill().then(sourceKeys),
      (keys) => !keys.includes('deleted'),
    );
  });
  const { stop } = await clusters.untilPartition(topic, (partition) => partition.stop !== undefined);
  deepStrictEqual(stop, { reason: 'REASON_TOMBSTONES_EXPIRED', offset: '1', endOffset: '1' });
  match((await clusters.mirror(`resume --topic ${topic}`)).stderr, /stays stopped/);
  deepStrictEqual(await clusters.read(topic), ['0 a']);
  match(
    (await clusters.mirror(`resume --topic ${topic} --accept-missed-tombstones`)).stderr,
    /may retain deleted keys/,
  );
  await clusters.untilMirrored(topic);
}

async function failoverWithOpenTransaction(clusters: LinkedClusters, topic: string) {
  await mirrorTopic(clusters, topic);
  const transaction = await openTransaction(clusters, topic);
  await clusters.untilPartition(topic, ({ endOffset }) => endOffset === '4');
  await clusters.mirror(`failover --topic ${topic}`);
  await produceLines(clusters.cluster.bootstrap, topic, 'local\n');
  await transaction.end();
  deepStrictEqual(await clusters.read(topic), [...ORIGINAL, '5 local']);
}

async function uncleanElection(clusters: LinkedClusters, topic: string) {
  const leader = clusters.source.nodes[0]!;
  const follower = clusters.source.nodes[1]!;
  const untilSource = (condition: (partition: PartitionMetadata) => boolean) => {
    const read = async () =>
      (await clusters.source.admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!.partitions[0]!;
    return untilStatus(`${topic} at the source`, read, condition);
  };
  await mirrorTopic(clusters, topic, { 'unclean.leader.election.enable': 'true' });
  await follower.kill();
  await untilSource(({ isr }) => isr.length === 1);
  await clusters.produce(topic, 'lost', 'lost');
  await clusters.untilMirrored(topic);
  await leader.kill();
  await follower.start();
  await untilSource((partition) => partition.leader === follower.id);
  await leader.start();
  await untilSource(({ isr }) => isr.length === 2);
  await clusters.produce(topic, 'd', 'e', 'f');
  const { stop } = await clusters.untilPartition(topic, (partition) => partition.stop !== undefined);
  deepStrictEqual(stop, { reason: 'REASON_SOURCE_TRUNCATED', offset: '3', endOffset: '5' });
  await clusters.cluster.restartAll('SIGKILL');
  await clusters.untilSynced();
  deepStrictEqual(await clusters.read(topic), [...ORIGINAL, '3 lost', '4 lost']);
  await clusters.mirror(`verify --topic ${topic}`, DIFFERS);
  await clusters.mirror(`resume --topic ${topic} --truncate`);
  await untilIdentical(clusters, topic);
  await clusters.untilMirrored(topic);
  deepStrictEqual(await clusters.read(topic), [...ORIGINAL, '3 d', '4 e', '5 f']);
  equal((await clusters.topics())[topic]!.truncatedOffsetCount, '2');
}

async function oldMessageFormat(clusters: LinkedClusters, topic: string) {
  await clusters.createSourceTopics({ [topic]: { 'message.format.version': '0.10.2' } });
  await clusters.produce(topic, 'a');
  const { stop, errorMessage } = await clusters.untilPartition(topic, (partition) => partition.stop !== undefined);
  equal(stop!.reason, 'REASON_INVALID_BATCH');
  match(errorMessage!, /format|magic/);
}

/** The unclean election is last, because it moves the leaders of the other topics, whose files the scenarios change. */
const SCENARIOS: Scenario[] = [
  partitionsAndConfigs,
  localTopicWithTheSameName,
  logStartInsideABatch,
  behindRetention,
  missingPermission,
  consumerQuota,
  deletedTopic,
  recreatedTopic,
  corruptBatch,
  alteredBatch,
  offsetBeyondTheMirror,
  promotionWithOpenTransaction,
  promotionWithPendingFirstOffset,
  expiredTombstone,
  failoverWithOpenTransaction,
  uncleanElection,
];

/** Runs every scenario, also after one has failed. The source needs two brokers, and a quorum without one of them. */
export async function checkSourceChanges(clusters: LinkedClusters, note: Note) {
  await clusters.createLink();
  const failures: string[] = [];
  for (const scenario of clusters.source.version === '2.8' ? [oldMessageFormat, ...SCENARIOS] : SCENARIOS) {
    await scenario(clusters, scenario.name).then(
      () => note(`${scenario.name}: as expected`),
      (error: Error) => failures.push(`${scenario.name}: ${error.stack}`),
    );
  }
  expect(failures.length === 0, failures.join('\n\n'));
}
