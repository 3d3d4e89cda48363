import { encodeCoordinatorRecord, type CoordinatorRecord } from '@milena/group-metadata';
import { failure, success, uuidFromBytes, type ErrorName, type KeyedBytes } from '@milena/model';
import type { SchemaLocator } from '@milena/platform';
import { fakeSchemaEngine } from '@milena/platform/testing';
import { encodeShareStateRecord } from '@milena/share-partitions';
import { CachedSchemas } from './cached-schemas';
import { encodeData } from './encode-data';
import { RecordDecoder, type RecordDecoderOptions } from './record-decoder';
import { withSchemaId, type Header } from './wire-format';

const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex');
const framed = (id: number, payload: string | Buffer) => withSchemaId(id, Buffer.from(payload));
const schemaOf = (text: string) => ({ type: 'AVRO', text, imports: [] }) as const;

interface Fields {
  readonly key?: Buffer | null;
  readonly value?: Buffer | null;
  readonly headers?: Header[];
}

/** A registry with the ids 1 to 1,000, every GUID, and the subject `known-key`. */
function setUp(formats: Partial<RecordDecoderOptions> = {}) {
  const registry = { nowMs: 0, lookupMs: 0, error: undefined as ErrorName | undefined, lookups: [] as SchemaLocator[] };
  const source = (locator: SchemaLocator) => {
    registry.lookups.push(locator);
    registry.nowMs += registry.lookupMs;
    const isKnown = 'id' in locator ? locator.id <= 1_000 : 'guid' in locator || locator.subject === 'known-key';
    const error = registry.error ?? (isKnown ? undefined : 'RESOURCE_NOT_FOUND');
    const name = 'id' in locator ? `s${locator.id}` : 'named';
    return Promise.resolve(error ? failure(error, error) : success({ ...schemaOf(name), id: 1 }));
  };
  const clock = { monotonicMs: () => registry.nowMs };
  const decoder = new RecordDecoder({
    engine: fakeSchemaEngine,
    source,
    cache: new CachedSchemas(),
    clock,
    key: 'auto',
    value: 'auto',
    ...formats,
  });
  const decode = (records: readonly Fields[], topic = 'orders') =>
    decoder.decode(
      topic,
      records.map(({ key = null, value = null, headers = [] }) => ({
        key,
        value,
        headerCount: headers.length,
        headers: () => headers,
      })),
    );
  const one = async (record: Fields, topic?: string) => (await decode([record], topic))[0] ?? {};
  return { registry, decode, one };
}

const withIds = (first: number, count: number) =>
  Array.from({ length: count }, (_, index) => ({ value: framed(first + index, 'payload') }));

describe('records in the wire format', () => {
  it.each(['auto', { schema: schemaOf('s1'), messageName: undefined }] as const)(
    'wait for the next call once the output of the engine is full (%j)',
    async (value) => {
      const engine: RecordDecoderOptions['engine'] = {
        async decode(...request) {
          const call = await fakeSchemaEngine.decode(...request);
          const full = failure('THROTTLING_QUOTA_EXCEEDED', 'full');
          return call.ok ? success(call.value.map((result, position) => (position < 2 ? result : full))) : call;
        },
      };
      const records = ['a', 'b', 'c', 'd'].map((text) => ({ value: framed(1, text) }));
      const decoded = await setUp({ engine, value }).decode(records);
      expect(decoded.map((record) => record.value?.json)).toEqual(['{"s1":"a"}', '{"s1":"b"}']);
    },
  );

  it('share the memory of a cache with other decoders, but no schema', async () => {
    const cache = new CachedSchemas();
    const record = { value: framed(1, 'a') };
    const first = setUp({ cache });
    await first.one(record);
    const denied = setUp({ cache });
    denied.registry.error = 'CLUSTER_AUTHORIZATION_FAILED';
    expect((await denied.one(record)).value?.error).toBe('CLUSTER_AUTHORIZATION_FAILED');
    await first.one(record);
    expect(first.registry.lookups).toHaveLength(1);

    const large = { ...schemaOf('s'), id: 1, imports: [{ name: 'i', text: 'x'.repeat(9 * 1024 * 1024) }] };
    for (let other = 0; other < 2; other++)
      await setUp({ cache, source: () => Promise.resolve(success(large)) }).one(record);
    await first.one(record);
    expect(first.registry.lookups).toHaveLength(2);
  });

  it('are decoded in order, with one lookup per id, and a misfit fails alone', async () => {
    const { registry, decode } = setUp();
    const decoded = await decode([
      { key: framed(2, 'k'), value: framed(1, 'a') },
      { value: Buffer.from('plain text') },
      { value: framed(2, 'b') },
      { value: framed(1, '!') },
      { value: framed(1, 'c') },
    ]);
    expect(decoded.map(({ value }) => value?.json ?? value?.error)).toEqual([
      '{"s1":"a"}',
      undefined,
      '{"s2":"b"}',
      'does not match',
      '{"s1":"c"}',
    ]);
    expect(decoded[0]?.key).toEqual({ format: 'avro', json: '{"s2":"k"}', schemaId: 2, typeName: 's2' });
    expect(registry.lookups).toEqual([{ id: 2 }, { id: 1 }]);
  });

  it('may have their schema id or GUID in a header', async () => {
    const headers = [
      { key: '__key_schema_id', value: framed(7, '') },
      { key: '__value_schema_id', value: hex('01 00112233445566778899aabbccddeeff 78') },
    ];
    expect(await setUp().one({ key: Buffer.from('k'), value: Buffer.from('v'), headers })).toMatchObject({
      key: { json: '{"s7":"k"}', schemaId: 7 },
      value: { json: '{"named":"xv"}', schemaGuid: '00112233-4455-6677-8899-aabbccddeeff' },
    });
  });

  it.each([
    ['json', Buffer.from('{\n"id":9223372036854775807}'), '{"id":9223372036854775807}'],
    [
      'protobuf-fields',
      hex('00 08ffffffffffffffff7f 12026869 1a040a026869 2001 2002'),
      '{"1":9223372036854775807,"2":"hi","3":{"1":"hi"},"4":[1,2]}',
    ],
    ['strings', Buffer.from('\x02\x0aalice\x08paid'), '["alice","paid"]'],
    ['none', hex('02ff'), undefined],
  ])('show %s without their schema', async (format, payload, json) => {
    const { value } = await setUp().one({ value: framed(5_000, payload) });
    expect(value).toEqual({ format, json, schemaId: 5_000, error: 'RESOURCE_NOT_FOUND' });
  });
});

describe('lookups', () => {
  it('stop for a while after a hundred misses, and known ids keep working', async () => {
    const { registry, decode, one } = setUp();
    await one({ value: framed(1, 'a') });
    const decoded = await decode([...withIds(2_000, 400), { value: framed(1, 'a') }]);
    expect(registry.lookups).toHaveLength(101);
    expect(decoded[399]?.value?.error).toMatch(/paused/);
    expect(decoded[400]?.value?.json).toBe('{"s1":"a"}');
    registry.nowMs += 10_000;
    expect((await one({ value: framed(2, 'a') })).value?.json).toBe('{"s2":"a"}');
  });

  it('end a call early if they are slow', async () => {
    const { registry, decode } = setUp();
    registry.lookupMs = 100;
    expect((await decode(withIds(1, 400))).map(({ value }) => value?.schemaId)).toEqual([1, 2, 3]);
  });

  it('pause while the registry is unavailable, and retain known schemas until access is denied', async () => {
    const { registry, decode, one } = setUp();
    await decode(withIds(1, 1));
    Object.assign(registry, { nowMs: 60_000, error: 'REQUEST_TIMED_OUT' });
    const errors = (await decode(withIds(1, 50))).map(({ value }) => value?.error);
    expect(errors).toEqual([undefined, ...Array<string>(49).fill('REQUEST_TIMED_OUT')]);
    expect(registry.lookups).toHaveLength(2);
    Object.assign(registry, { nowMs: 70_000, error: 'CLUSTER_AUTHORIZATION_FAILED' });
    expect((await one({ value: framed(1, 'a') })).value?.error).toBe('CLUSTER_AUTHORIZATION_FAILED');
  });
});

describe('bytes that only look like the wire format', () => {
  it.each([
    ['0000002a', 'int32', '42'],
    ['000000000000002a', 'int64', '42'],
    ['0000019b76daa800', 'int64', '1767225600000'],
    ['0000000001616263', 'int64', '23159395'],
    ['8000000000000001', 'int64', '-9223372036854775807'],
  ])('are an integer in the key %s, and stay bytes in a value', async (bytes, format, json) => {
    expect(await setUp().one({ key: hex(bytes), value: hex(bytes) })).toEqual({ key: { format, json } });
  });

  it('are decoded by schema if the topic has a subject, and not at all if that is unknown', async () => {
    expect((await setUp().one({ key: framed(1, 'abc') }, 'known')).key?.json).toBe('{"s1":"abc"}');
    const { registry, one } = setUp();
    registry.error = 'CLUSTER_AUTHORIZATION_FAILED';
    expect(await one({ key: framed(1, 'abc') }, 'known')).toEqual({});
  });

  it('stay as they are if they are text or a UUID', async () => {
    expect(await setUp().one({ key: Buffer.from('abcd'), value: hex('00f1e2d3c4b5a69788796a5b4c3d2e1f') })).toEqual({});
  });
});

describe('a requested format', () => {
  it('replaces the detection', async () => {
    const record = { key: framed(1, 'abc'), value: framed(1, 'abc') };
    expect(await setUp({ key: 'raw', value: 'int64' }).one(record)).toEqual({
      value: { format: 'int64', json: '23159395' },
    });
    expect(await setUp({ key: 'registry', value: 'int32' }).one(record)).toMatchObject({
      key: { json: '{"s1":"abc"}' },
      value: { error: 'an int32 has 4 bytes, not 8' },
    });
  });

  it('may be a schema, for payloads with and without an id', async () => {
    const { registry, decode } = setUp({ value: { schema: schemaOf('local'), messageName: undefined } });
    const decoded = await decode([Buffer.from('a'), framed(9_999, 'b'), Buffer.from('!')].map((value) => ({ value })));
    expect(decoded.map(({ value }) => value?.json)).toEqual(['{"local":"a"}', '{"local":"b"}', undefined]);
    expect(registry.lookups).toEqual([]);
  });
});

describe('records of __consumer_offsets', () => {
  const decode = (record: CoordinatorRecord) =>
    setUp().one(encodeCoordinatorRecord(record) as KeyedBytes, '__consumer_offsets');

  it('have an exact offset', async () => {
    const value = { offset: 2n ** 63n - 1n, leaderEpoch: 1, metadata: '', commitTimestamp: 5 };
    expect(await decode({ type: 'OffsetCommit', groupId: 'g', topic: 't', partition: 3, value })).toEqual({
      key: { format: 'internal', json: '{"type":"OffsetCommit","groupId":"g","topic":"t","partition":3}' },
      value: {
        format: 'internal',
        json: '{"offset":9223372036854775807,"leaderEpoch":1,"metadata":"","commitTimestamp":5}',
      },
    });
  });

  it('of a share group are split into key and value too', async () => {
    const decoded = await decode({ type: 'ShareGroup', groupId: 'g', change: { kind: 'epoch', value: undefined } });
    expect(decoded).toEqual({
      key: { format: 'internal', json: '{"type":"ShareGroup","groupId":"g","kind":"epoch"}' },
    });
  });

  it('report malformed bytes', async () => {
    expect((await setUp().one({ key: hex('0001ff') }, '__consumer_offsets')).key?.error).toMatch(/^failed to decode/);
  });
});

it('decodes a record of __transaction_state', async () => {
  // Version 0: producer id 7, epoch 2, timeout 1,000 ms, Ongoing, partition 3 of topic `t`, and two timestamps.
  const value = hex('0000 0000000000000007 0002 000003e8 01 00000001 000174 00000001 00000003' + '00'.repeat(16));
  const decoded = await setUp().one({ key: hex('0000 00027478'), value }, '__transaction_state');
  expect(decoded.key?.json).toBe('{"type":"Transaction","transactionalId":"tx"}');
  const fields = { producerId: 7, producerEpoch: 2, timeoutMs: 1_000, status: 'Ongoing' };
  expect(JSON.parse(decoded.value?.json ?? '')).toMatchObject({
    ...fields,
    partitions: [{ topic: 't', partitions: [3] }],
  });
});

it('decodes a record of __share_group_state', async () => {
  const key = { groupId: 'g', topicId: uuidFromBytes(Buffer.alloc(16, 1)), partition: 3 };
  const value = { snapshotEpoch: 1, leaderEpoch: 2, startOffset: 5, deliveryCompleteCount: 0, batches: [] };
  const bytes = encodeShareStateRecord({ type: 'ShareUpdate', key, value });
  const decoded = await setUp().one(bytes, '__share_group_state');
  expect(JSON.parse(decoded.key?.json ?? '')).toEqual({ type: 'ShareUpdate', key });
  expect(JSON.parse(decoded.value?.json ?? '')).toEqual(value);
});

it('encodes integers exactly, and rejects those out of range', async () => {
  const texts = ['-9223372036854775808', '9223372036854775808', '1.5', ''];
  expect(await encodeData(fakeSchemaEngine, 'int64', texts)).toMatchObject({
    value: [{ value: hex('8000000000000000') }, { ok: false }, { ok: false }, { ok: false }],
  });
  expect(await encodeData(fakeSchemaEngine, 'int32', ['-2', '2147483648'])).toMatchObject({
    value: [{ value: hex('fffffffe') }, { ok: false }],
  });
});
