// Wrapper for @platformatic/kafka. It consumes only in groups, so every read uses a new group.
import { randomUUID } from 'node:crypto';
import {
  Admin,
  ConfigResourceTypes,
  Consumer,
  FetchIsolationLevels,
  IncrementalAlterConfigOperationTypes,
  ProduceAcks,
  Producer,
  stringDeserializers,
  stringSerializers,
  type ConsumerOptions,
  type ProducerOptions,
  type Message,
} from '@platformatic/kafka';
import type { GroupProtocol, ActionOptions } from '../actions.ts';
import { serve, startReading } from '../serve.ts';
import { platformaticSecurity } from '../../secured/client-security.ts';

const address = {
  ...platformaticSecurity(),
  clientId: 'platformatic',
  bootstrapBrokers: process.argv[2]!.split(','),
  retries: 60,
  retryDelay: 200,
  timeout: 10_000,
};
const admin = new Admin(address);
type TextProducer = Producer<string, string, string, string>;
type TextConsumer = Consumer<string, string, string, string>;

const producers = new Map<string, TextProducer>();

function producer(
  options: Pick<ProducerOptions<string, string, string, string>, 'idempotent' | 'compression' | 'transactionalId'>,
) {
  const key = JSON.stringify(options);
  if (!producers.has(key)) producers.set(key, new Producer({ ...address, serializers: stringSerializers, ...options }));
  return producers.get(key)!;
}

const consumer = (
  options: Pick<ConsumerOptions<string, string, string, string>, 'groupId' | 'isolationLevel' | 'autocommit'> & {
    groupProtocol?: GroupProtocol;
  },
): TextConsumer => new Consumer({ ...address, deserializers: stringDeserializers, maxWaitTime: 100, ...options });
const messagesOf = (topic: string, values: readonly string[]) => values.map((value) => ({ topic, value }));

async function read({ topic, committed = false, timestamp }: ActionOptions<'read'> & { timestamp?: number }) {
  const { READ_COMMITTED, READ_UNCOMMITTED } = FetchIsolationLevels;
  const reader = consumer({ groupId: randomUUID(), isolationLevel: committed ? READ_COMMITTED : READ_UNCOMMITTED });
  const offsetsAt = async (time: number) =>
    (await reader.listOffsets({ topics: [topic], timestamp: BigInt(time) })).get(topic);
  const starts = await offsetsAt(timestamp ?? -2);
  const ends = await offsetsAt(-1);
  if (starts === undefined || ends === undefined) throw new Error(`no offsets for topic ${topic}`);
  const reading = startReading(new Map(ends.map((end, partition) => [partition, Number(end)])));
  const offsets = starts.map((offset, partition) => ({ topic, partition, offset }));
  const stream = await reader.consume({ topics: [topic], mode: 'manual', offsets });
  stream.on('data', (message) => reading.add(message));
  const values = await reading.all();
  await reader.close(true);
  return values;
}

interface Member {
  reader: TextConsumer;
  values: string[];
  reading?: Promise<void>;
}

const members = new Map<string, Member>();

async function join({ member, group, topic, protocol }: ActionOptions<'join'>) {
  const timing = protocol === 'classic' ? { heartbeatInterval: 500 } : {};
  const reader = consumer({ groupId: group, groupProtocol: protocol, autocommit: false, ...timing });
  const state: Member = { reader, values: [] };
  members.set(member, state);
  const stream = await reader.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest' });
  state.reading = (async () => {
    for await (const message of stream) {
      await message.commit();
      state.values.push(message.value);
    }
  })();
}

/**
 * The client commits transactional offsets by consumed message, so this builds a stand-in for the one before `offset`.
 */
async function messageBefore(offset: number, { group, topic }: ActionOptions<'committed'>) {
  const reader = consumer({ groupId: group });
  const coordinatorId = await reader.findGroupCoordinator();
  const metadata = { consumer: { groupId: group, generationId: -1, memberId: '', coordinatorId } };
  return { reader, message: { topic, partition: 0, offset: BigInt(offset) - 1n, metadata } };
}

async function transact({ id, topic, values, commit, group, offset }: ActionOptions<'transact'>) {
  const transaction = await producer({ transactionalId: id, idempotent: true }).beginTransaction();
  await transaction.send({ messages: messagesOf(topic, values) });
  const { reader, message } = await messageBefore(offset, { group, topic });
  await transaction.addConsumer(reader);
  // The client's type requires a complete message, but `addOffset` reads only the fields of the stand-in.
  await transaction.addOffset(message as Partial<Message> as Message);
  await (commit ? transaction.commit() : transaction.abort());
  await reader.close(true);
}

const topicResource = (topic: string) => ({ resourceType: ConfigResourceTypes.TOPIC, resourceName: topic });

await serve({
  createTopic: ({ topic, partitions, replicas }) => admin.createTopics({ topics: [topic], partitions, replicas }),
  topics: () => admin.listTopics(),
  // `acks` takes effect only in `send`. As a producer option it is ignored, and only the leader acknowledges.
  write: ({ topic, values, codec: compression = 'none', idempotent = false }) =>
    producer({ idempotent, compression }).send({ acks: ProduceAcks.ALL, messages: messagesOf(topic, values) }),
  read,
  readSince: read,
  join,
  async member({ member }) {
    const { reader, values } = members.get(member)!;
    return { partitions: reader.assignments?.[0]?.partitions.length ?? 0, values };
  },
  async leave({ member }) {
    const { reader, reading } = members.get(member)!;
    await reader.close(true);
    await reading;
  },
  transact,
  async committed({ group, topic }: ActionOptions<'committed'>) {
    const { topics } = (await admin.listConsumerGroupOffsets({ groups: [group] }))[0]!;
    const partitions = topics.find(({ name }) => name === topic)?.partitions ?? [];
    return Number(partitions.find(({ partitionIndex }) => partitionIndex === 0)?.committedOffset ?? -1);
  },
  async config({ topic, key }) {
    const { configs } = (await admin.describeConfigs({ resources: [topicResource(topic)] }))[0]!;
    return configs.find(({ name }) => name === key)?.value;
  },
  setConfig: ({ topic, key, value }) =>
    admin.incrementalAlterConfigs({
      resources: [
        {
          ...topicResource(topic),
          configs: [{ name: key, value, configOperation: IncrementalAlterConfigOperationTypes.SET }],
        },
      ],
    }),
  groups: async () => [...(await admin.listGroups()).keys()],
  deleteRecords: ({ topic, before }) =>
    admin.deleteRecords({ topics: [{ name: topic, partitions: [{ partition: 0, offset: BigInt(before) }] }] }),
  deleteTopic: ({ topic }) => admin.deleteTopics({ topics: [topic] }),
});
