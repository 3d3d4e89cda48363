// Wrapper for @kafkajs/confluent-schema-registry (README.md), which has the settings `default` and `latest` only.
import type { SchemaFormat } from './formats.ts';
import { loadPackage, registry, serveSerializer, type SchemaReference } from './serve-serializer.ts';

/** The part of the package that is used here. The package is not a dependency of the repository, so its types are absent. */
interface KafkajsRegistry {
  SchemaRegistry: new (options: { host: string; auth: typeof registry.credentials; agent: typeof registry.agent }) => {
    register(
      schema: { type: SchemaFormat['type']; schema: string; references: SchemaReference[] },
      options: { subject: string },
    ): Promise<{ id: number }>;
    getLatestSchemaId(subject: string): Promise<number>;
    encode(id: number, value: unknown): Promise<Buffer>;
    decode(bytes: Buffer | null): Promise<unknown>;
  };
}

const { SchemaRegistry }: KafkajsRegistry = loadPackage('@kafkajs/confluent-schema-registry');

/** Each action has a new client, so that no cache hides a request. */
const newClient = () => new SchemaRegistry({ host: registry.url, auth: registry.credentials, agent: registry.agent });

async function register(subject: string, { type, schemas }: SchemaFormat) {
  const client = newClient();
  let references: SchemaReference[] = [];
  for (const { name, text } of schemas.slice(0, -1)) {
    await client.register({ type, schema: text, references }, { subject: name });
    // The client has no method that returns a version.
    references = [{ name, subject: name, version: 1 }];
  }
  return (await client.register({ type, schema: schemas.at(-1)!.text, references }, { subject })).id;
}

await serveSerializer({
  async serializer({ topic, format, setting }) {
    const client = newClient();
    const registered = await register(`${topic}-value`, format);
    const id = setting === 'latest' ? await client.getLatestSchemaId(`${topic}-value`) : registered;
    return (value) => client.encode(id, value);
  },
  deserializer() {
    const client = newClient();
    return (_, bytes) => client.decode(bytes);
  },
});
