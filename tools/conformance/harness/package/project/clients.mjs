// kafkajs as the tests of this directory use it; what is connected here is disconnected when its test ends.
import kafkajs from 'kafkajs';

const { Kafka, logLevel, Partitioners } = kafkajs;

export const patiently = /** @type {const} */ ({ timeout: '60s' });
export const valuesOf = (messages) => messages.map(({ value }) => value);

export function clientOf({ brokers }, options = {}) {
  const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 50, ...options.retry };
  return new Kafka({ brokers, logLevel: logLevel.NOTHING, connectionTimeout: 30_000, ...options, retry });
}

export async function producerOf(test, kafka, options = {}) {
  const { retry: _, ...ofProducer } = options;
  const producer = clientOf(kafka, options).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    ...ofProducer,
  });
  test.after(() => producer.disconnect());
  await producer.connect();
  return Object.assign(producer, {
    write: (value, topic = 'orders') => producer.send({ topic, messages: [{ value }] }),
  });
}

/** Starts a member of the group `billing`. `seen` collects the values that it consumes. */
export async function consumerOf(
  test,
  kafka,
  /** @type {Record<string, any>} */ { work = () => undefined, ...options } = {},
) {
  const retry = { initialRetryTime: 20, maxRetryTime: 200, retries: 50 };
  const consumer = clientOf(kafka, options).consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 20,
    heartbeatInterval: 50,
    retry,
  });
  test.after(() => consumer.disconnect());
  const seen = [];
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void (await work(seen.push(`${message.value}`))) });
  return Object.assign(consumer, { seen });
}
