// Schemas of each type, a reference, deleted versions, a compatibility level and a mode.
import { deepStrictEqual, equal } from 'node:assert/strict';
import { registryCalls } from '../../schema-registry.ts';
import type { StoredCluster } from '../stored-cluster.ts';

const MONEY = 'syntax = "proto3";\n\nmessage Money {\n  int64 cents = 1;\n}\n';
const ORDER = 'syntax = "proto3";\n\nimport "money.proto";\n\nmessage Order {\n  Money price = 1;\n}\n';
/** The schemas by subject, in the order of their ids. */
const SCHEMAS = Object.entries({
  'validated-value': { schema: '{"type":"record","name":"User","fields":[{"name":"name","type":"string"}]}' },
  json: { schemaType: 'JSON', schema: '{"type":"string"}' },
  money: { schemaType: 'PROTOBUF', schema: MONEY },
  order: { schemaType: 'PROTOBUF', schema: ORDER, references: [{ name: 'money.proto', subject: 'money', version: 1 }] },
  'soft-deleted': { schema: '"int"' },
  'permanently-deleted': { schema: '"long"' },
});

const INVALID_RECORD = 87;

/** A value of the first schema in Confluent's wire format. */
const user = (name: string) => `\0\0\0\0\x01${String.fromCharCode(2 * name.length)}${name}`;

async function call<Body = Record<string, unknown>>(
  { cluster }: StoredCluster,
  method: string,
  path: string,
  request?: unknown,
) {
  const { status, body } = await registryCalls(cluster)<Body>(method, path, request);
  equal(status, 200, `${method} ${path}: ${JSON.stringify(body)}`);
  return body;
}

export async function write(stored: StoredCluster) {
  for (const [subject, schema] of SCHEMAS) await call(stored, 'POST', `/subjects/${subject}/versions`, schema);
  for (const path of ['soft-deleted', 'permanently-deleted', 'permanently-deleted?permanent=true'])
    await call(stored, 'DELETE', `/subjects/${path}`);
  await call(stored, 'PUT', '/config/order', { compatibility: 'FULL_TRANSITIVE' });
  await call(stored, 'PUT', '/mode/money', { mode: 'READONLY' });
  await stored.createTopic('validated', { 'confluent.value.schema.validation': 'true' });
  await stored.produce('validated', [user('alice')]);
}

/** Checks the registry alone, which a cluster that was restored from the backup has too. */
export async function checkRegistry(stored: StoredCluster) {
  for (const [index, [subject, schema]] of SCHEMAS.slice(0, 4).entries()) {
    // A lookup by text also shows that the stored schema still has the same canonical form.
    const { id, version } = await call(stored, 'POST', `/subjects/${subject}`, schema);
    deepStrictEqual([id, version], [index + 1, 1]);
  }
  deepStrictEqual(await call(stored, 'GET', '/subjects'), ['json', 'money', 'order', 'validated-value']);
  equal((await call(stored, 'GET', '/schemas/ids/5')).schema, '"int"');
  equal((await call(stored, 'GET', '/config/order')).compatibilityLevel, 'FULL_TRANSITIVE');
  equal((await call(stored, 'GET', '/mode/money')).mode, 'READONLY');
  equal((await call(stored, 'POST', '/subjects/later/versions', { schema: '"double"' })).id, SCHEMAS.length + 1);
}

export async function check(stored: StoredCluster) {
  await checkRegistry(stored);
  await stored.produce('validated', ['no schema id'], { error: INVALID_RECORD });
  await stored.produce('validated', [user('bob')]);
  equal((await stored.read('validated', { format: '%s' })).join('\n'), `${user('alice')}\n${user('bob')}`);
}
