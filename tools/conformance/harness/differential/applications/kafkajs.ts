// An application on kafkajs. Its actions are described in situations.ts.
import { Kafka, logLevel, type Consumer, type KafkaMessage } from 'kafkajs';
import { serve } from '../../client-matrix/serve.ts';
import type { ApplicationActions } from './situations.ts';

// The default of one second to connect is too short for a busy machine.
const kafka = new Kafka({ brokers: [process.argv[2] ?? ''], logLevel: logLevel.NOTHING, connectionTimeout: 10_000 });
const producer = kafka.producer();

/** kafkajs wraps the error of the broker in others, which do not repeat its message. */
function innermost(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  const { errors, cause }: Error & { errors?: unknown[] } = error;
  const inner = errors?.[0] ?? cause;
  return inner === undefined ? error : innermost(inner);
}

async function connected<Client extends Pick<Consumer, 'connect' | 'disconnect'>, Result>(
  client: Client,
  use: (client: Client) => Promise<Result>,
) {
  try {
    await client.connect();
    return await use(client);
  } catch (error) {
    throw innermost(error);
  } finally {
    await client.disconnect();
  }
}

/** Resolves to the value of the first record, after committing it. */
async function consumeOne(consumer: Consumer, topic: string) {
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const { value, offset } = await new Promise<KafkaMessage>((resolve, reject) => {
    consumer.run({ autoCommit: false, eachMessage: async ({ message }) => resolve(message) }).catch(reject);
  });
  await consumer.commitOffsets([{ topic, partition: 0, offset: `${Number(offset) + 1}` }]);
  return `${value}`;
}

await serve<ApplicationActions>({
  async produce({ topic, value }) {
    try {
      await producer.connect();
      await producer.send({ topic, messages: [{ value }] });
    } catch (error) {
      throw innermost(error);
    }
  },
  subscribe: ({ topic, group }) =>
    connected(kafka.consumer({ groupId: group }), (consumer) => consumer.subscribe({ topics: [topic] })),
  consume: ({ topic, group }) =>
    connected(kafka.consumer({ groupId: group, maxWaitTimeInMs: 100 }), (consumer) => consumeOne(consumer, topic)),
  committed: ({ topic, group }) =>
    connected(kafka.admin(), async (admin) => {
      const { partitions } = (await admin.fetchOffsets({ groupId: group, topics: [topic] }))[0]!;
      return Number(partitions[0]!.offset);
    }),
  transact: ({ topic, value }) =>
    connected(kafka.producer({ transactionalId: topic }), async (transactional) => {
      const transaction = await transactional.transaction();
      await transaction.send({ topic, messages: [{ value }] });
      await transaction.commit();
    }),
  create: ({ topic, replicas }) =>
    connected(kafka.admin(), async (admin) => {
      const topics = [{ topic, numPartitions: 1, replicationFactor: replicas }];
      if (!(await admin.createTopics({ topics, timeout: 30_000 }))) throw new Error('createTopics returned false');
    }),
  describe: ({ topic }) =>
    connected(kafka.admin(), async (admin) => {
      // With a name, kafkajs would let the broker create the topic.
      const found = (await admin.fetchTopicMetadata()).topics.find(({ name }) => name === topic);
      if (found === undefined) throw new Error('the topic is not listed');
      return found.partitions.length;
    }),
  delete: ({ topic }) => connected(kafka.admin(), (admin) => admin.deleteTopics({ topics: [topic], timeout: 30_000 })),
});
