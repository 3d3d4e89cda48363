import { deepStrictEqual, equal, ok } from 'node:assert';
import type { Note } from '../harness/case-context.ts';
import { startCluster } from '../harness/cluster.ts';
import {
  callRegistry,
  withoutLayout,
  type RegistryFields,
} from '../harness/differential/karapace/recording-registry-client.ts';
import { avro, json, protobuf, record, type SchemaRequest } from '../harness/differential/karapace/schemas.ts';
import { startKarapace } from '../harness/karapace.ts';
import { registryUrls } from '../harness/schema-registry.ts';

export const title = 'Milena takes over the topic that Karapace wrote, and Karapace takes it back, with the same ids';
export const needs = ['karapace'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const TOPIC = 'karapace-schemas';

/** Returns a function that sends a request, and resolves to the body if the request succeeds. */
const callsTo =
  (url: string) =>
  async <Body = RegistryFields>(method: string, path: string, body?: object) => {
    const response = await callRegistry<Body>(url, method, path, body);
    equal(response.status, 200, `${method} ${path}: ${JSON.stringify(response.body)}`);
    return response.body;
  };

/** The live schemas that one registry writes, by subject, in an order in which references exist. */
function schemasOf(owner: string) {
  const money = (name: string, format: string) => [{ name, subject: `${owner}-money-${format}`, version: 1 }];
  return Object.entries({
    'money-avro': avro({ ...record('Money', ['cents', 'long']), namespace: owner, doc: 'in €' }),
    'order-avro': avro(record('Order', ['price', `${owner}.Money`]), money(`${owner}.Money`, 'avro')),
    'money-protobuf': protobuf(`package ${owner}; message Money { int64 cents = 1; enum E { A = 0; } }`),
    'order-protobuf': protobuf(
      `import "m.proto"; message Order { ${owner}.Money price = 1; }`,
      money('m.proto', 'protobuf'),
    ),
    json: json({ type: 'object', title: `${owner} €`, properties: { b: { type: 'string' }, a: { type: 'number' } } }),
  }).map(([name, body]) => ({ subject: `${owner}-${name}`, body }));
}

/** Writes every kind of record. Returns the ids of the live schemas, and the highest id, which is deleted permanently. */
async function write(call: ReturnType<typeof callsTo>, owner: string) {
  const register = async (subject: string, body: SchemaRequest) =>
    (await call('POST', `/subjects/${subject}/versions`, body)).id!;
  const ids = [];
  for (const { subject, body } of schemasOf(owner)) ids.push(await register(subject, body));
  let highestId = 0;
  for (const subject of ['kept', 'deleted', 'removed'])
    for (const field of ['a', 'b'])
      highestId = await register(`${owner}-${subject}`, avro(record(`${owner}_${subject}`, [field, 'int', 0])));
  await call('PUT', `/config/${owner}-kept`, { compatibility: 'FULL' });
  for (const path of ['kept/versions/1', 'deleted', 'removed', 'removed?permanent=true'])
    await call('DELETE', `/subjects/${owner}-${path}`);
  return { ids, highestId };
}

/** Registering a known schema again must return its id, although the other registry formatted it. */
async function expectSameIds(call: ReturnType<typeof callsTo>, owner: string, ids: readonly number[]) {
  for (const [index, { subject, body }] of schemasOf(owner).entries())
    equal((await call('POST', `/subjects/${subject}/versions`, body)).id, ids[index], subject);
}

/** Everything that a registry has, in a form that two registries share. */
async function contentOf(call: ReturnType<typeof callsTo>) {
  const live = await call<string[]>('GET', '/subjects');
  const content: Record<string, object> = {};
  for (const subject of await call<string[]>('GET', '/subjects?deleted=true')) {
    const path = `/subjects/${subject}/versions`;
    const versions: Record<number, object> = {};
    for (const version of await call<number[]>('GET', `${path}?deleted=true`)) {
      const { id, schemaType, references } = await call('GET', `${path}/${version}?deleted=true`);
      const { schema } = await call('GET', `/schemas/ids/${id}`);
      versions[version] = { id, schemaType, references, schema: withoutLayout(schema!) };
    }
    const config = await call('GET', `/config/${subject}?defaultToGlobal=true`);
    content[subject] = { versions, config, live: live.includes(subject) ? await call<number[]>('GET', path) : [] };
  }
  return content;
}

export async function run(note: Note) {
  // With one broker, all services would share a process.
  const cluster = await startCluster({ controllers: 1, brokers: 2, registries: 1 });
  const id = cluster.ids('registry')[0]!;
  let stopKarapace = async () => {};
  const startWritable = async () => {
    const karapace = await startKarapace({ bootstrap: cluster.bootstrap, topic: TOPIC });
    stopKarapace = karapace.stop;
    await karapace.isWritable();
    return callsTo(karapace.url);
  };
  try {
    await cluster.kill9('registry', id);
    const first = await startWritable();
    const byKarapace = await write(first, 'karapace');
    const before = await contentOf(first);
    await stopKarapace();

    cluster.restart('registry', id, ['--set', `schema.registry.topic=${TOPIC}`]);
    await cluster.isReady('registry', id, 60_000);
    const milena = callsTo(registryUrls(cluster)[0]!);
    await expectSameIds(milena, 'karapace', byKarapace.ids);
    deepStrictEqual(await contentOf(milena), before);
    const byMilena = await write(milena, 'milena');
    equal(byMilena.ids[0], byKarapace.highestId + 1);
    await milena('DELETE', '/subjects/karapace-deleted?permanent=true');
    await milena('DELETE', '/subjects/karapace-order-protobuf/versions/1');
    // Karapace has no modes, and must skip this record.
    await milena('PUT', '/mode', { mode: 'READONLY' });
    const after = await contentOf(milena);
    await cluster.kill9('registry', id);

    const second = await startWritable();
    await expectSameIds(second, 'milena', byMilena.ids);
    deepStrictEqual(await contentOf(second), after);
    ok((await second('POST', '/subjects/last/versions', avro('bytes'))).id! > byMilena.highestId);
    note(`${Object.keys(before).length} subjects taken over, ${Object.keys(after).length} handed back`);
  } finally {
    await stopKarapace();
    await cluster.stop();
  }
}
