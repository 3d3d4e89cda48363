// Arguments: DIRECTORY IMAGE VALUE. Starts the image, produces the value, and prints what a group consumes.
// The module for Kafka is installed in the directory.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';

/** The part of `@testcontainers/kafka` that is used here. The repository does not depend on the package. */
interface KafkaModule {
  KafkaContainer: new (image: string | undefined) => {
    start(): Promise<{ getHost(): string; getMappedPort(port: number): number; stop(): Promise<unknown> }>;
  };
}

const [directory = '', image, value = ''] = process.argv.slice(2);
const { KafkaContainer }: KafkaModule = createRequire(join(directory, 'package.json'))('@testcontainers/kafka');

const container = await new KafkaContainer(image).start();
try {
  const brokers = [`${container.getHost()}:${container.getMappedPort(9093)}`];
  // In version 12.2, `start` does not wait for the broker of any image, so the client has to.
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { retries: 60, maxRetryTime: 1_000 } });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const consumed = await new Promise<Buffer | null>((resolve, reject) => {
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value) }).catch(reject);
  });
  console.log(`${consumed}`);
  await consumer.disconnect();
} finally {
  await container.stop();
}
