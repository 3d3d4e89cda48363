// Tests the schema registry of milena-kafka through its REST API. serializers.test.mjs uses real serializers.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync } from 'node:fs';
import { get } from 'node:http';
import { describe, test } from 'node:test';
import { startKafka } from 'milena-kafka';
import { useKafka } from 'milena-kafka/node-test';
import { valuesOf } from './clients.mjs';

/** @returns {Promise<any>} the body of the response to a request such as `GET /subjects` */
async function call({ schemaRegistryUrl }, line, body) {
  const [method, path] = line.split(' ');
  const content = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
  return (await fetch(schemaRegistryUrl + path, { method, ...content })).json();
}
const register = async (kafka, subject, schema, more = {}) =>
  (await call(kafka, `POST /subjects/${subject}/versions`, { schema: JSON.stringify(schema), ...more })).id;
const framed = (id, ...payload) => Buffer.of(0, 0, 0, 0, id, ...payload);
const record = (name, type) => ({ type: 'record', name, fields: [{ name: 'x', type }] });

describe('a Kafka with a schema registry', () => {
  const references = [{ name: 'Unit', subject: 'unit', version: 1 }];
  const subjects = {
    unit: { schema: record('Unit', 'int') },
    seeded: { schema: record('Seeded', 'Unit'), references },
  };
  const kafka = useKafka({ schemaRegistry: { subjects } });

  test('decodes keys and values of all formats, with exact integers, and leaves other records as text', async () => {
    const long = await register(kafka, 'long', 'long');
    const json = await register(kafka, 'json', {}, { schemaType: 'JSON' });
    const proto = { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message M { int64 n = 1; }' };
    const { id: protobuf } = await call(kafka, 'POST /subjects/protobuf/versions', proto);
    await kafka.produce('mixed', [
      { key: framed(long, 2), value: framed(long, 0xfe, ...Array(8).fill(0xff), 1) },
      { key: 'a', value: framed(json, ...Buffer.from('{"__proto__":9007199254740993,"b":0.5}')) },
      { value: framed(protobuf, 0, 8, 7) },
      { value: Buffer.of(4), headers: { __value_schema_id: framed(long) } },
      { value: '{"plain":1}' },
    ]);
    const messages = await kafka.messages('mixed', { until: (all) => all[0]?.key === 1 });
    assert.deepEqual(valuesOf(messages), [
      2n ** 63n - 1n,
      { ['__proto__']: 9007199254740993n, b: 0.5 },
      { n: '7' },
      2,
      '{"plain":1}',
    ]);
    assert.deepEqual(
      messages.filter((message) => 'decodeError' in message),
      [],
    );
    assert.deepEqual((await kafka.messages('mixed', { raw: true }))[0].key, framed(long, 2));
  });

  test('says why a record is not decoded', async () => {
    await kafka.produce('bad', { value: framed(200, 1) });
    assert.match(String((await kafka.messages('bad'))[0].decodeError), /cannot decode the value: .* schema id 200/);
  });

  test('is reset to its initial subjects and settings, but every id keeps its schema', async () => {
    const uses = { references: [{ name: 'Money', subject: 'money', version: 1 }] };
    const seeded = await call(kafka, 'GET /subjects/seeded/versions/1');
    const ids = [];
    for (const type of ['int', 'boolean', 'int']) {
      const money = await register(kafka, 'money', record('Money', type));
      ids.push({ money, order: await register(kafka, 'order', record('Order', 'Money'), uses) });
      await call(kafka, 'DELETE /subjects/seeded');
      await call(kafka, 'PUT /config', { compatibility: 'NONE' });
      await call(kafka, 'PUT /mode', { mode: 'READONLY' });
      await kafka.reset();
      assert.deepEqual(await call(kafka, 'GET /subjects?deleted=true'), ['seeded', 'unit']);
      assert.equal((await call(kafka, 'GET /schemas')).length, 2);
      assert.deepEqual(await call(kafka, 'GET /subjects/seeded/versions/latest'), seeded);
      assert.deepEqual(await call(kafka, 'GET /config'), { compatibilityLevel: 'BACKWARD' });
    }
    assert.equal(ids[2].money, ids[0].money);
    await kafka.produce('orders', [framed(ids[0].order, 1), framed(ids[1].order, 1), framed(seeded.id, 2)]);
    assert.deepEqual(valuesOf(await kafka.messages('orders')), [{ x: { x: -1 } }, { x: { x: true } }, { x: { x: 1 } }]);
  });

  test('resolves the GUID of a schema with references after a reset', async () => {
    const uses = { references: [{ name: 'Weight', subject: 'weight', version: 1 }] };
    const parcels = [];
    for (const type of ['int', 'boolean']) {
      await register(kafka, 'weight', record('Weight', type));
      await register(kafka, 'parcel', record('Parcel', 'Weight'), uses);
      parcels.push(await call(kafka, 'GET /subjects/parcel/versions/1'));
      await kafka.reset();
    }
    for (const { id, guid } of parcels)
      assert.deepEqual(await call(kafka, `GET /schemas/guids/${guid}/ids`), [{ context: '.', id }]);
  });

  test('works while the broker is down', async () => {
    await kafka.faults.killBroker();
    assert.ok((await register(kafka, 'down', 'float')) > 0);
  });

  test('rejects the requests of web pages', async () => {
    for (const headers of [{ host: 'evil.example' }, { origin: 'https://evil.example' }]) {
      const [response] = await once(get(`${kafka.schemaRegistryUrl}/subjects`, { headers }), 'response');
      assert.equal(response.resume().statusCode, 403);
    }
  });

  test('names what is wrong with its options', async () => {
    const fresh = (schemaRegistry) => kafka.fresh({ schemaRegistry });
    await assert.rejects(fresh({ subject: {} }), /did you mean subjects/);
    await assert.rejects(fresh({ subjects: { a: { schema: '{' } } }), /cannot register subject a: .*line 1/);
    await assert.rejects(fresh({ port: Number(new URL(kafka.schemaRegistryUrl).port) }), /registry .* EADDRINUSE/);
  });
});

test('persists its schemas in dataDir, also after an incomplete write', async () => {
  const dataDir = mkdtempSync('data-');
  const types = ['int', 'long', 'string'];
  for (const [index, type] of types.entries()) {
    const kafka = await startKafka({ dataDir, schemaRegistry: true });
    assert.equal(await register(kafka, type, type), index + 1);
    assert.deepEqual(await call(kafka, 'GET /subjects'), types.slice(0, index + 1));
    await kafka.stop();
    await assert.rejects(call(kafka, 'GET /subjects'));
    appendFileSync(`${dataDir}/schemas.jsonl`, '\n[["{');
  }
});
