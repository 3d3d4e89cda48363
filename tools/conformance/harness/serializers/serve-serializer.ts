// The Kafka side of the wrappers for Node (README.md), which is kafkajs for both.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { JsonValue } from '@bufbuild/protobuf';
import kafkajs from 'kafkajs';
import { serve } from '../client-matrix/serve.ts';
import { nodeSerializersDirectory } from '../prerequisites.ts';
import { until } from '../process.ts';
import { clientCredentials, kafkajsSecurity } from '../secured/client-security.ts';
import type { SchemaFormat, SerializerActions } from './formats.ts';

interface Serde {
  serializer: (request: SerializerActions['write'][0]) => Promise<(value: JsonValue) => Promise<Buffer>>;
  deserializer: (format: SchemaFormat) => (topic: string, bytes: Buffer | null) => Promise<unknown>;
}

/** A reference of a schema, as both clients take it. */
export interface SchemaReference {
  name: string;
  subject: string;
  version: number;
}

const [url, bootstrap] = process.argv.slice(2);
const credentials = clientCredentials();

/** The registry's URL, and on a secured cluster the credentials and an agent that trusts the CA. */
export const registry = {
  url: url!,
  credentials,
  agent: credentials && new Agent({ ca: readFileSync(credentials.caFile) }),
};

/** Loads a package that the prerequisite `serializers` has installed. */
export const loadPackage = createRequire(join(nodeSerializersDirectory(), 'package.json'));

/**
 * Serves the actions. `serializer(request)` resolves to a function from a value to bytes, and `deserializer(format)`
 * returns a function from a topic and bytes to a value.
 */
export async function serveSerializer({ serializer, deserializer }: Serde) {
  const logLevel = kafkajs.logLevel.NOTHING;
  const retry = { initialRetryTime: 100, maxRetryTime: 1_000, retries: 60 };
  const kafka = new kafkajs.Kafka({ ...kafkajsSecurity(), brokers: bootstrap!.split(','), logLevel, retry });
  const producer = kafka.producer();
  await producer.connect();
  await serve<SerializerActions>({
    async write(request) {
      const serialize = await serializer(request);
      for (const text of request.values) {
        await producer.send({ topic: request.topic, messages: [{ value: await serialize(JSON.parse(text)) }] });
      }
    },
    async read({ topics, format, count }) {
      const consumer = kafka.consumer({ groupId: randomUUID(), maxWaitTimeInMs: 100 });
      const records: [topic: string, bytes: Buffer | null][] = [];
      await consumer.connect();
      await consumer.subscribe({ topics, fromBeginning: true });
      await consumer.run({ eachMessage: async ({ topic, message }) => void records.push([topic, message.value]) });
      await until(`${count} records`, 40_000, () => records.length >= count).finally(() => consumer.disconnect());
      const deserialize = deserializer(format);
      const values: string[] = [];
      for (const [topic, bytes] of records) values.push(JSON.stringify(await deserialize(topic, bytes)));
      return values;
    },
  });
}
