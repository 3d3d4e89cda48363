// Wrapper for the serializers of @confluentinc/schemaregistry (README.md).
import { loadPackage, registry, serveSerializer } from './serve-serializer.ts';

const confluent = loadPackage('@confluentinc/schemaregistry');
const protobuf = loadPackage('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = loadPackage('@bufbuild/protobuf/wkt');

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

async function register(subject: string, { type: schemaType, schemas }) {
  const client = newClient();
  let references = [];
  for (const { name, text } of schemas.slice(0, -1)) {
    const info = { schemaType, schema: text, references };
    await client.register(name, info);
    references = [{ name, subject: name, version: await client.getVersion(name, info) }];
  }
  await client.register(subject, { schemaType, schema: schemas.at(-1).text, references });
}

const typesOf = ({ descriptors }) =>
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
    return (value) => serializer.serialize(topic, protobuf.fromJson(types.getMessage(format.message), value));
  },
  deserializer(format) {
    const { AvroDeserializer: AVRO, JsonDeserializer: JSON, ProtobufDeserializer: PROTOBUF } = confluent;
    const deserializer = new { AVRO, JSON, PROTOBUF }[format.type](newClient(), VALUE, {});
    return async (topic, bytes) => {
      const value = await deserializer.deserialize(topic, bytes);
      return format.type === 'PROTOBUF' ? protobuf.toJson(typesOf(format).getMessage(format.message), value) : value;
    };
  },
});
