import { deepStrictEqual, match, strictEqual } from 'node:assert';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startClient, type RunningClient } from '../harness/client-matrix/conversation.ts';
import type { FullAdminResponse } from '../harness/clients/admin-messages.ts';
import { runMilena, type Cluster } from '../harness/cluster.ts';
import { adminCalls, consoleUrl, type HttpAdminCall } from '../harness/console/admin-calls.ts';
import { serializersPython } from '../harness/prerequisites.ts';
import { expect, until, type RunOptions, type RunResult } from '../harness/process.ts';
import { readProperties, writeProperties } from '../harness/properties.ts';
import { registryCalls, registryUrls, type RegistryCall } from '../harness/schema-registry.ts';
import { clientCredentials } from '../harness/secured/client-security.ts';
import { loadFormats, type FormatSample, type SerializerActions } from '../harness/serializers/formats.ts';

interface Context {
  cluster: Cluster;
  /** The gRPC address of the first gateway. */
  gateway: string;
  cli: (command: readonly string[], options?: RunOptions) => Promise<RunResult>;
  admin: HttpAdminCall;
  python: RunningClient<SerializerActions>;
  formats: FormatSample[];
  registry: RegistryCall;
  note: Note;
}

/** A value whose schema is unknown, decoded by the numbers of its fields. */
interface GuessedValue {
  json: Record<string, unknown>;
  error: string;
}

export const title = "the gateway and the CLI decode what Confluent's serializers write, and encode what they read";
export const needs = ['serializers'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const SERIALIZERS = join(import.meta.dirname, '..', 'harness', 'serializers');
const FILES: Record<string, string> = {
  'indirect-avro': 'order.avsc',
  'indirect-json': 'order.json',
  'indirect-protobuf': 'order.proto',
  'nested-protobuf': 'events.proto',
};
const COUNTER = { type: 'record', name: 'Counter', fields: [{ name: 'count', type: 'long' }] };
const MANY = 50_000;
const counter = (index: number) => `{"count":${2n ** 63n - 1n - BigInt(index)}}`;
const linesOf = (text: string) => text.trimEnd().split('\n');
const jsonOf = ({ records }: Pick<FullAdminResponse<'RecordService/ListRecords'>, 'records'>): unknown[] =>
  records.map(({ decodedValue }) => JSON.parse(decodedValue!.json));

/** The value in a line of `milena consume -f json`. */
function guessedValueIn(line: string) {
  const { decodedValue }: { decodedValue: GuessedValue } = JSON.parse(line);
  return decodedValue;
}

/** Each format is written by the serializer, the CLI and the gateway, and read by all three and with its files. */
async function roundTrips({ cli, admin, python, formats }: Context) {
  for (const { name: topic, format, value } of formats) {
    const parent = `topics/${topic}`;
    const values = ['serializer', 'cli', 'gateway'].map((name) => ({ ...value, name }));
    const texts = values.map((each) => JSON.stringify(each));
    await python.call('write', { topic, format, setting: 'default', values: [texts[0]!] });
    const message = format.message ? ['--value-message', format.message] : [];
    await cli(['produce', topic, '--value-subject', `${topic}-value`, ...message], { input: texts[1] });
    const valueSerde = { format: 'SERDE_FORMAT_REGISTRY', messageName: format.message };
    await admin('RecordService/ProduceRecords', { parent, valueSerde, records: [{ value: texts[2]! }] });

    const parse = (text: string): unknown => JSON.parse(text);
    const consume = async (...args: string[]) =>
      linesOf((await cli(['consume', topic, '-e', ...args])).stdout).map(parse);
    deepStrictEqual((await python.call('read', { topics: [topic], format, count: 3 })).map(parse), values);
    deepStrictEqual(await consume(), values);
    deepStrictEqual(await consume('--value-schema', join(SERIALIZERS, 'schemas', FILES[topic]!)), values);
    deepStrictEqual(jsonOf(await admin('RecordService/ListRecords', { parent })), values);
    deepStrictEqual(jsonOf(await admin('RecordService/SearchRecords', { parent, filter: { value: '"name":"cli"' } })), [
      values[1],
    ]);
  }
}

/** Many records, with integer keys that look like the wire format, and values above 2^53. */
async function manyCounters({ cli, admin, registry, note }: Context) {
  await registry('POST', '/subjects/counters-value/versions', { schema: JSON.stringify(COUNTER) });
  const lines = Array.from({ length: MANY }, (_, index) => `${2 ** 24 + index * 70_000}|${counter(index)}`);
  const encoding = ['-k', '|', '--key-format', 'int64', '--value-format', 'registry'];
  const produced = await cli(['produce', 'counters', ...encoding], {
    input: `${lines.join('\n')}\n1|{"count":"x"}\n1|${counter(0)}`,
    anyExit: true,
  });
  match(produced.stderr, new RegExp(`line ${MANY + 1}: value: .*count`));
  strictEqual(produced.code, 1);

  let startedMs = performance.now();
  const consumed = await cli(['consume', 'counters', '-e', '-f', 'json']);
  note(`milena consume decoded ${MANY} records in ${Math.round(performance.now() - startedMs)} ms`);
  const shown = linesOf(consumed.stdout).map((line) =>
    /"json":(\d+)\}.*"json":(\{.*?\})/.exec(line)?.slice(1).join('|'),
  );
  expect(
    shown.join() === lines.join() && consumed.stderr === '',
    `consumed ${consumed.stdout.slice(0, 500)}${consumed.stderr}`,
  );

  startedMs = performance.now();
  const request = { parent: 'topics/counters', filter: { value: counter(MANY - 1) }, maxDuration: '20s' };
  const found = await admin('RecordService/SearchRecords', request);
  note(`the gateway searched ${found.scannedRecordCount} records in ${Math.round(performance.now() - startedMs)} ms`);
  deepStrictEqual(
    found.records.map(({ decodedKey, decodedValue }) => `${decodedKey!.json}|${decodedValue!.json}`),
    lines.slice(-1),
  );

  // The offsets 1,228 to 1,237 match. A match that was found but not printed must not be committed.
  const inGroup = ['consume', 'counters', '-g', 'readers', '-n', '1', '-f', '%o', '--search', ':922337203685477457'];
  deepStrictEqual([(await cli(inGroup)).stdout, (await cli(inGroup)).stdout], ['1228', '1229']);
  const offsets = await cli(['consume', '__consumer_offsets', '-e', '-f', '%k %v\\n', '--search', 'OffsetCommit']);
  match(offsets.stdout, /"groupId":"readers","topic":"counters","partition":0\} \{"offset":1230,/);
}

async function unknownIds({ cli, admin }: Context) {
  const records = Array.from({ length: 3_000 }, (_, index) => {
    const bytes = Buffer.from('\0id..{"n":1}');
    bytes.writeInt32BE(1_000 + index, 1);
    return { valueBytes: bytes.toString('base64') };
  });
  await admin('RecordService/ProduceRecords', { parent: 'topics/unknown', records });
  const page = await admin('RecordService/SearchRecords', {
    parent: 'topics/unknown',
    filter: { text: 'absent' },
    maxDuration: '20s',
  });
  strictEqual(page.skippedRecordCount, records.length);
  const { stdout, stderr } = await cli(['consume', 'unknown', '-e', '-f', 'json']);
  deepStrictEqual(
    linesOf(stdout).map((line) => guessedValueIn(line).json.n),
    records.map(() => 1),
  );
  match(stderr, /offset 0 of unknown-0 with schema id 1000: /);
  expect(linesOf(stderr).length <= 10, `too many warnings: ${stderr.slice(0, 3_000)}`);
}

const firstValue = async (admin: HttpAdminCall, topic: string) =>
  (await admin('RecordService/ListRecords', { parent: `topics/${topic}`, pageSize: 1 })).records[0]!.decodedValue!;

/** A caller who may not read a subject gets none of its schema, although the gateway has just used that schema. */
async function deniedSubject({ cluster, admin, gateway }: Context) {
  const asAdmin = ['--admin-server', gateway, '--command-config', join(cluster.data, 'security', 'admin.properties')];
  await runMilena(['acl', 'deny', 'app', 'ALL', 'subject', 'counters-value', ...asAdmin]);
  await until('the denial', 30_000, async () => Boolean((await firstValue(admin, 'counters')).errorMessage));
  const search = await runMilena(['topic', 'search', 'counters', 'count', '-n', '1', ...asAdmin]);
  expect(search.stdout.includes(counter(0)), `the administrator found ${search.stdout}`);
  const denied = JSON.stringify(await firstValue(admin, 'counters'));
  expect(!denied.includes('"count') && !denied.includes('Counter'), `the denied caller got ${denied}`);
}

/** The REST API of the cluster's registry plays the external one. Then it hangs. */
async function externalRegistry({ cluster, cli, admin, formats }: Context) {
  const { username, password, caFile } = clientCredentials() ?? {};
  const url = registryUrls(cluster)[0]!;
  const settings = caFile
    ? { 'basic.auth.user.info': `${username}:${password}`, 'ssl.truststore.location': caFile }
    : {};
  const file = join(cluster.data, 'external.properties');
  writeProperties(file, {
    ...(caFile && readProperties(process.env.MILENA_COMMAND_CONFIG!)),
    ...(caFile && {
      'basic.auth.user.info': `${username}:${password}`,
      'schema.registry.ssl.truststore.location': caFile,
    }),
    'schema.registry.url': url,
  });
  const consume = (topic: string, ...args: string[]) =>
    cli(['consume', topic, '-n', '1', '--command-config', file, ...args]);
  const gatewayId = cluster.ids('gateway')[0]!;
  await cluster.kill9('gateway', gatewayId);
  for (const { name, value } of formats)
    deepStrictEqual(JSON.parse((await consume(name)).stdout), { ...value, name: 'serializer' });

  const overrides = Object.entries({ url, ...settings }).flatMap(([key, text]) => [
    '--set',
    `admin.schema.registry.${key}=${text}`,
  ]);
  cluster.restart('gateway', gatewayId, overrides);
  await cluster.isReady('gateway', gatewayId, 60_000);
  for (const { name, value } of formats)
    deepStrictEqual(JSON.parse((await firstValue(admin, name)).json), { ...value, name: 'serializer' });
  match((await firstValue(admin, 'unknown')).errorMessage, /the schema registry at .* does not have schema id 1000/);
  const configs = JSON.stringify(await admin('NodeService/GetNodeDiagnostics', { name: `nodes/${gatewayId}` }));
  expect(
    configs.includes(url) && !(password && configs.includes(password)),
    'the configs show the password, or no URL',
  );

  const registryId = cluster.ids('registry')[0]!;
  cluster.signal('registry', registryId, 'SIGSTOP');
  try {
    const [shown, consumed] = await Promise.all([
      firstValue(admin, 'indirect-protobuf'),
      consume('indirect-protobuf', '-f', 'json'),
    ]);
    const ofGateway: GuessedValue = { json: JSON.parse(shown.json), error: shown.errorMessage };
    for (const { json, error } of [ofGateway, guessedValueIn(consumed.stdout)]) {
      deepStrictEqual([json[1], json[3]], ['serializer', { 1: 'Zoë', 2: { 1: '서울' } }]);
      match(error, /did not respond within/);
    }
  } finally {
    cluster.signal('registry', registryId, 'SIGCONT');
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['group.initial.rebalance.delay.ms=0', 'offsets.topic.num.partitions=1'];
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 2, registries: 1, set });
  const args = [join(SERIALIZERS, 'confluent_python.py'), registryUrls(cluster)[0]!];
  const python = startClient<SerializerActions>(
    { name: 'confluent-python', command: serializersPython(), args },
    cluster.bootstrap,
  );
  try {
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
    const env = { MILENA_BOOTSTRAP_SERVER: cluster.bootstrap, MILENA_ADMIN_SERVER: gateway };
    const cli = (command: readonly string[], options = {}) => runMilena(command, { env, ...options });
    const admin = adminCalls(consoleUrl(cluster));
    const formats = (await loadFormats(cluster.data)).filter(({ name }) => name in FILES);
    for (const topic of [...Object.keys(FILES), 'counters', 'unknown'])
      await admin('TopicService/CreateTopic', { topic: { name: `topics/${topic}`, partitionCount: 1 } });
    const context = { cluster, gateway, cli, admin, python, formats, registry: registryCalls(cluster), note };
    await roundTrips(context);
    await manyCounters(context);
    await unknownIds(context);
    if (clientCredentials() !== undefined) await deniedSubject(context);
    await externalRegistry(context);
  } finally {
    await python.stop();
    await cluster.stop();
  }
}
