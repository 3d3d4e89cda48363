// Wrapper for kafkajs. It consumes only in groups, so every read uses a new group.
import { randomUUID } from 'node:crypto';
import kafkajs, { type Consumer, type Producer, type ProducerConfig } from 'kafkajs';
import type { Codec, ActionOptions } from '../actions.ts';
import { Missing } from '../conversation.ts';
import { serve, startReading } from '../serve.ts';
import { kafkajsSecurity } from '../../secured/client-security.ts';

const { CompressionTypes, ConfigResourceTypes, Kafka, logLevel } = kafkajs;
const kafka = new Kafka({
  ...kafkajsSecurity(),
  brokers: process.argv[2]!.split(','),
  logLevel: logLevel.ERROR,
  retry: { initialRetryTime: 100, maxRetryTime: 1_000, retries: 60 },
});
const compressions: Partial<Record<Codec, kafkajs.CompressionTypes>> = {
  none: CompressionTypes.None,
  gzip: CompressionTypes.GZIP,
};
const admin = kafka.admin();
await admin.connect();

const producers = new Map<string, Producer>();

async function producer(name: string, options: ProducerConfig) {
  if (!producers.has(name)) {
    const made = kafka.producer({ maxInFlightRequests: 1, ...options });
    await made.connect();
    producers.set(name, made);
  }
  return producers.get(name)!;
}

/**
 * Every record gets a key. A keyless record may be retried on another partition, where the next record then reuses a
 * sequence number, is acknowledged as a duplicate and is lost.
 */
const messagesOf = (values: readonly string[]) => values.map((value) => ({ key: value.slice(0, 64), value }));

async function read({ topic, committed = false, timestamp }: ActionOptions<'read'> & { timestamp?: number }) {
  const starts = timestamp === undefined ? [] : await admin.fetchTopicOffsetsByTimestamp(topic, timestamp);
  const ends = await admin.fetchTopicOffsets(topic);
  const reading = startReading(new Map(ends.map(({ partition, high }) => [partition, Number(high)])));
  const consumer = kafka.consumer({ groupId: randomUUID(), readUncommitted: !committed, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message }) => reading.add({ partition, ...message }),
  });
  for (const { partition, offset } of starts) consumer.seek({ topic, partition, offset });
  const values = await reading.all();
  await consumer.disconnect();
  return values;
}

interface Member {
  consumer: Consumer;
  partitions: number;
  values: string[];
}

const members = new Map<string, Member>();

async function join({ member, group, topic, protocol }: ActionOptions<'join'>) {
  if (protocol !== 'classic') throw new Missing('it speaks the classic group protocol only');
  const consumer = kafka.consumer({ groupId: group, heartbeatInterval: 500, maxWaitTimeInMs: 100 });
  const state: Member = { consumer, partitions: 0, values: [] };
  members.set(member, state);
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    state.partitions = payload.memberAssignment[topic]?.length ?? 0;
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({
    autoCommitThreshold: 1,
    eachMessage: async ({ message }) => void state.values.push(String(message.value)),
  });
}

async function transact({ id, topic, values, commit, group, offset }: ActionOptions<'transact'>) {
  const settings = { transactionalId: id, idempotent: true };
  const transaction = await (await producer(`transactional ${id}`, settings)).transaction();
  await transaction.send({ topic, messages: messagesOf(values) });
  const topics = [{ topic, partitions: [{ partition: 0, offset: `${offset}` }] }];
  await transaction.sendOffsets({ consumerGroupId: group, topics });
  await (commit ? transaction.commit() : transaction.abort());
}

await serve({
  createTopic: ({ topic, partitions: numPartitions, replicas: replicationFactor }) =>
    admin.createTopics({ topics: [{ topic, numPartitions, replicationFactor }] }),
  topics: () => admin.listTopics(),
  async write({ topic, values, codec = 'none', idempotent = false }) {
    const compression = compressions[codec];
    if (compression === undefined) throw new Missing('other codecs are plug-ins');
    const made = await producer(`idempotent ${idempotent}`, { idempotent });
    await made.send({ topic, compression, acks: -1, messages: messagesOf(values) });
  },
  read,
  readSince: read,
  join,
  async member({ member }) {
    const { partitions, values } = members.get(member)!;
    return { partitions, values };
  },
  leave: ({ member }) => members.get(member)!.consumer.disconnect(),
  transact,
  async committed({ group, topic }) {
    const { partitions } = (await admin.fetchOffsets({ groupId: group, topics: [topic] }))[0]!;
    return Number(partitions.find(({ partition }) => partition === 0)?.offset);
  },
  async config({ topic, key }) {
    const resources = [{ type: ConfigResourceTypes.TOPIC, name: topic }];
    const described = await admin.describeConfigs({ resources, includeSynonyms: false });
    return described.resources[0]!.configEntries.find(({ configName }) => configName === key)?.configValue;
  },
  setConfig: ({ topic, key, value }) =>
    admin.alterConfigs({
      validateOnly: false,
      resources: [{ type: ConfigResourceTypes.TOPIC, name: topic, configEntries: [{ name: key, value }] }],
    }),
  groups: async () => (await admin.listGroups()).groups.map(({ groupId }) => groupId),
  async deleteRecords({ topic, before }) {
    await admin.fetchTopicOffsets(topic); // otherwise kafkajs does not look up the leader
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: `${before}` }] });
  },
  deleteTopic: ({ topic }) => admin.deleteTopics({ topics: [topic] }),
});
