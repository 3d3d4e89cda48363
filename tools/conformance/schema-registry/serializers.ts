import { deepStrictEqual } from 'node:assert';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startClient, type RunningClient } from '../harness/client-matrix/conversation.ts';
import { runMilena, type Cluster } from '../harness/cluster.ts';
import { goSerializer, serializersPython } from '../harness/prerequisites.ts';
import { expect, withDetails } from '../harness/process.ts';
import { registryCalls, registryUrls, type RegistryCall } from '../harness/schema-registry.ts';
import { kafkajsSecurity } from '../harness/secured/client-security.ts';
import {
  loadFormats,
  type FormatSample,
  type SerializerSetting,
  type SerializerActions,
} from '../harness/serializers/formats.ts';

type Client = RunningClient<SerializerActions>;
type Write = ReturnType<typeof planWrites>[number];

export const title = "the serializers of four clients read each other's Avro, JSON Schema and Protobuf with references";
export const needs = ['serializers'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const covers = ['tools/conformance/harness/serializers/'];

const program = (file: string) => [join(import.meta.dirname, '..', 'harness', 'serializers', file)];
/** In this order, `lookup` finds what `default` has registered. */
const SETTINGS: SerializerSetting[] = ['default', 'lookup', 'normalize', 'latest'];
const KAFKAJS = 'kafkajs-registry';
const CLIENTS = [
  { name: 'confluent-python', command: serializersPython(), args: program('confluent_python.py') },
  { name: 'confluent-javascript', command: process.execPath, args: program('confluent-javascript.ts') },
  { name: KAFKAJS, command: process.execPath, args: program('kafkajs-registry.ts') },
  { name: 'franz-go', command: goSerializer(), args: [] },
];

/** The formats that a client fails on because of its own bugs, which docs/get-started/clients.md describes. */
const UNSUPPORTED: Record<string, string[]> = {
  'confluent-javascript': ['indirect-avro', 'indirect-protobuf'],
  [KAFKAJS]: ['nested-protobuf'],
};
const supports = (client: string, { name }: FormatSample) => !UNSUPPORTED[client]?.includes(name);
/** The KafkaJS client writes no message indexes. */
const canRead = (reader: string, { writer, format }: Write) =>
  writer !== KAFKAJS || reader === KAFKAJS || format.type !== 'PROTOBUF';

function settingsOf(client: string, name: string): SerializerSetting[] {
  if (client === KAFKAJS) return ['default', 'latest'];
  // With `latest`, the Python client looks for the message among the top-level ones only.
  return client === 'confluent-python' && name === 'nested-protobuf' ? SETTINGS.slice(0, -1) : SETTINGS;
}

/** One write for each client, format and setting. `latest` has its own subject, with the registered text. */
function planWrites(formats: readonly FormatSample[]) {
  return CLIENTS.flatMap(({ name: writer }) =>
    formats
      .filter((each) => supports(writer, each))
      .flatMap(({ name, format, value }) =>
        settingsOf(writer, name).map((setting) => ({
          writer,
          name,
          format,
          setting,
          topic: `${name}.${writer}.${setting === 'latest' ? 'latest' : 'auto'}`,
          value: { ...value, name: `${writer} ${setting}` },
        })),
      ),
  );
}

async function createTopics(bootstrap: string, names: readonly string[]) {
  const options = { ...kafkajsSecurity(), brokers: bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING };
  const admin = new kafkajs.Kafka(options).admin();
  await admin.connect();
  const topics = [...new Set(names)].map((topic) => ({ topic, numPartitions: 1 }));
  await admin.createTopics({ topics, waitForLeaders: false }).finally(() => admin.disconnect());
}

async function call<Name extends keyof SerializerActions>(
  client: Client,
  what: string,
  action: Name,
  options: SerializerActions[Name][0],
) {
  return client.call(action, options).catch((error: Error) => {
    throw withDetails(error, `${client.name}, ${what}\n${client.output()}`);
  });
}

async function readAll(client: Client, formats: readonly FormatSample[], writes: readonly Write[]) {
  const byName = (values: readonly { name: string }[]) => values.toSorted((a, b) => a.name.localeCompare(b.name));
  let count = 0;
  for (const { name, format } of formats.filter((each) => supports(client.name, each))) {
    const wanted = writes.filter((write) => write.name === name && canRead(client.name, write));
    const topics = [...new Set(wanted.map(({ topic }) => topic))];
    const texts = await call(client, name, 'read', { topics, format, count: wanted.length });
    deepStrictEqual(
      { reader: client.name, name, values: byName(texts.map((text): { name: string } => JSON.parse(text))) },
      { reader: client.name, name, values: byName(wanted.map(({ value }) => value)) },
    );
    count += texts.length;
  }
  return count;
}

/** `milena consume` decodes every record, also those that the other clients cannot read. */
async function readWithCli(cluster: Cluster, writes: readonly Write[]) {
  const topics = new Set(writes.map(({ topic }) => topic));
  const env = {
    MILENA_BOOTSTRAP_SERVER: cluster.bootstrap,
    MILENA_ADMIN_SERVER: cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC'),
  };
  const options = ['--exit', '--format', '["%t",%v]\\n'];
  const { stdout } = await runMilena(['consume', ...topics, ...options], { env });
  const lines = stdout.trim().split('\n');
  deepStrictEqual(
    new Set(lines.map((line): unknown => JSON.parse(line))),
    new Set(writes.map(({ topic, value }) => [topic, value])),
  );
}

/** Some clients send `.proto` source and some a descriptor. Both must get the same id. */
async function checkProtobufIds(registry: RegistryCall, writes: readonly Write[]) {
  const get = async <Body>(path: string) => (await registry<Body>('GET', path)).body;
  for (const name of ['protobuf', 'indirect-protobuf', 'nested-protobuf']) {
    const ids = new Set<number>();
    for (const topic of new Set(writes.filter((write) => write.name === name).map((write) => write.topic))) {
      const path = `/subjects/${topic}-value/versions`;
      for (const version of await get<number[]>(path)) ids.add((await get<{ id: number }>(`${path}/${version}`)).id);
    }
    expect(ids.size === 1, `${name} has the ids ${[...ids]}`);
  }
  for (const subject of ['address.proto', 'customer.proto']) {
    deepStrictEqual({ subject, versions: await get(`/subjects/${subject}/versions`) }, { subject, versions: [1] });
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['group.initial.rebalance.delay.ms=0'];
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1, registries: 2, set });
  const urls = registryUrls(cluster);
  // Half of the clients use each instance, so a schema is read from another instance than the one that registered it.
  const clients = CLIENTS.map((client, index) =>
    startClient<SerializerActions>(
      { ...client, args: [...client.args, urls[index % urls.length]!] },
      cluster.bootstrap,
    ),
  );
  try {
    const formats = await loadFormats(cluster.data);
    const writes = planWrites(formats);
    await createTopics(
      cluster.bootstrap,
      writes.map(({ topic }) => topic),
    );
    const writing = clients.map(async (client) => {
      for (const { topic, format, setting, value } of writes.filter(({ writer }) => writer === client.name)) {
        await call(client, `${topic}, ${setting}`, 'write', {
          topic,
          format,
          setting,
          values: [JSON.stringify(value)],
        });
      }
    });
    await Promise.all(writing);
    const counts = await Promise.all(clients.map((client) => readAll(client, formats, writes)));
    await readWithCli(cluster, writes);
    await checkProtobufIds(registryCalls(cluster), writes);
    note(`${writes.length} records written, and read ${counts.reduce((sum, count) => sum + count)} times`);
  } finally {
    await Promise.all(clients.map((client) => client.stop()));
    await cluster.stop();
  }
}
