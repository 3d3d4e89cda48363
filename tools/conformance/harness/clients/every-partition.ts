// Records in every partition of some topics, written and read by kafkajs, unmodified.
import kafkajs from 'kafkajs';
import { readAll } from './kcat.ts';

const { Kafka, logLevel } = kafkajs;
const timeoutMs = 120_000;

/** Creates topics; the writer puts one record into each of their partitions, the reader counts all that are there. */
export async function createRecords(
  bootstrap: string,
  { topics, partitionsPerTopic }: { topics: number; partitionsPerTopic: number },
) {
  const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, requestTimeout: timeoutMs });
  const names = Array.from({ length: topics }, (_, index) => `many-${index}`);
  const admin = kafka.admin();
  await admin.connect();
  for (const topic of names) {
    await admin.createTopics({ topics: [{ topic, numPartitions: partitionsPerTopic }], timeout: timeoutMs });
  }
  await admin.disconnect();
  const messages = Array.from({ length: partitionsPerTopic }, (_, partition) => ({ partition, value: `${partition}` }));
  return {
    async writeOneEach() {
      const producer = kafka.producer({ retry: { retries: 20 } });
      await producer.connect();
      await producer.sendBatch({ acks: -1, topicMessages: names.map((topic) => ({ topic, messages })) });
      await producer.disconnect();
    },
    async read({ withinMs = timeoutMs } = {}) {
      let count = 0;
      for (const topic of names) count += (await readAll(bootstrap, topic, { timeoutMs: withinMs })).length;
      return count;
    },
  };
}
