// Wrapper for the serializers of @confluentinc/schemaregistry (README.md).
import type * as Protobuf from '@bufbuild/protobuf';
import type * as WellKnownTypes from '@bufbuild/protobuf/wkt';
import type { SchemaFormat } from './formats.ts';
import { loadPackage, registry, serveSerializer, type SchemaReference } from './serve-serializer.ts';

interface SchemaInfo {
  schemaType: SchemaFormat['type'];
  schema: string;
  references: SchemaReference[];
}
interface RegistryClient {
  register(subject: string, info: SchemaInfo): Promise<number>;
  getVersion(subject: string, info: SchemaInfo): Promise<number>;
}
type SerdeClass<Instance> = new (client: RegistryClient, serdeType: string, config: object) => Instance;
type SerializerClass = SerdeClass<{ serialize(topic: string, value: unknown): Promise<Buffer> }>;
/** Only the values of the Protobuf deserializer are messages. Those of the others are passed on unread. */
type DeserializerClass = SerdeClass<{ deserialize(topic: string, bytes: Buffer | null): Promise<Protobuf.Message> }>;

/** The part of the package that is used here. The package is not a dependency of the repository, so its types are absent. */
interface Confluent
  extends
    Record<`${'Avro' | 'Json' | 'Protobuf'}Serializer`, SerializerClass>,
    Record<`${'Avro' | 'Json' | 'Protobuf'}Deserializer`, DeserializerClass> {
  SerdeType: { VALUE: string };
  SchemaRegistryClient: new (config: object) => RegistryClient;
}

const confluent: Confluent = loadPackage('@confluentinc/schemaregistry');
const protobuf: typeof Protobuf = loadPackage('@bufbuild/protobuf');
const { FileDescriptorSetSchema }: typeof WellKnownTypes = loadPackage('@bufbuild/protobuf/wkt');

const { VALUE } = confluent.SerdeType;
const SETTINGS = {
  default: { autoRegisterSchemas: true },
  lookup: { autoRegisterSchemas: false },
  normalize: { autoRegisterSchemas: true, normalizeSchemas: true },
  latest: { useLatestVersion: true },
};

/** Each action has a new client, so that no cache hides a request. */
function newClient() {
  const { url, credentials, agent } = registry;
  const userInfo = `${credentials?.username}:${credentials?.password}`;
  return new confluent.SchemaRegistryClient({
    baseURLs: [url],
    createAxiosDefaults: { httpsAgent: agent, proxy: false },
    basicAuthCredentials: credentials && { credentialsSource: 'USER_INFO', userInfo },
  });
}

async function register(subject: string, { type: schemaType, schemas }: SchemaFormat) {
  const client = newClient();
  let references: SchemaReference[] = [];
  for (const { name, text } of schemas.slice(0, -1)) {
    const info = { schemaType, schema: text, references };
    await client.register(name, info);
    references = [{ name, subject: name, version: await client.getVersion(name, info) }];
  }
  await client.register(subject, { schemaType, schema: schemas.at(-1)!.text, references });
}

const typesOf = ({ descriptors }: { descriptors: string }) =>
  protobuf.createFileRegistry(protobuf.fromBinary(FileDescriptorSetSchema, Buffer.from(descriptors, 'base64')));

await serveSerializer({
  // Except with `latest`, the Avro and JSON serializers derive a schema without references from the value.
  async serializer({ topic, format, setting }) {
    if (setting === 'latest') await register(`${topic}-value`, format);
    if (format.type !== 'PROTOBUF') {
      const Serializer = format.type === 'AVRO' ? confluent.AvroSerializer : confluent.JsonSerializer;
      const serializer = new Serializer(newClient(), VALUE, SETTINGS[setting]);
      return (value) => serializer.serialize(topic, value);
    }
    const types = typesOf(format);
    const config = { ...SETTINGS[setting], registry: protobuf.createMutableRegistry(types) };
    const serializer = new confluent.ProtobufSerializer(newClient(), VALUE, config);
    return (value) => serializer.serialize(topic, protobuf.fromJson(types.getMessage(format.message)!, value));
  },
  deserializer(format) {
    const { AvroDeserializer: AVRO, JsonDeserializer: JSON, ProtobufDeserializer: PROTOBUF } = confluent;
    const deserializer = new { AVRO, JSON, PROTOBUF }[format.type](newClient(), VALUE, {});
    return async (topic, bytes) => {
      const value = await deserializer.deserialize(topic, bytes);
      return format.type === 'PROTOBUF' ? protobuf.toJson(typesOf(format).getMessage(format.message)!, value) : value;
    };
  },
});
