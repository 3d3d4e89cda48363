import { failure, success } from '@milena/model';
import type { SchemaSource } from '@milena/platform';
import { SerdeFormat } from '@milena/proto/admin/record';
import { allPages, batchOf, cluster, parent } from '../testing/record-fixture';

type Page = Record<string, unknown>;
interface Decoded {
  readonly json?: string;
  readonly errorMessage?: string;
}

const FROM_START = { parent, start: { position: { case: 'offset', value: 0n } } };
const framed = (id: number, text: string) => ({
  value: Buffer.concat([Buffer.from([0, 0, 0, 0, id]), Buffer.from(text)]),
});
const recordsOf = (pages: readonly Page[]) =>
  pages.flatMap((page) => (page['records'] ?? []) as { value?: string; valueBytes?: string; decodedValue?: Decoded }[]);
const textsOf = (...pages: Page[]) => recordsOf(pages).map(({ value, decodedValue }) => decodedValue?.json ?? value);

/** Schema 1 of the subject `orders-value` has the field `name`, and schema 2 a field with a name of 300,000 characters. */
const registry: SchemaSource = (locator) => {
  const id = 'id' in locator ? locator.id : Number('subject' in locator && locator.subject === 'orders-value');
  const text = [undefined, 'name', 'n'.repeat(300_000)][id];
  return Promise.resolve(
    text ? success({ id, type: 'AVRO', text, imports: [] }) : failure('RESOURCE_NOT_FOUND', 'unknown'),
  );
};

describe('reading records with schemas', () => {
  it.each([false, true])('pages through plain and encoded records in order (newest first: %s)', async (newestFirst) => {
    const { fixture, logs } = await cluster([1], registry);
    const names = Array.from({ length: 30 }, (_, index) => `r${index}`);
    logs[0].append(batchOf(names.map((name, index) => (index % 3 === 0 ? name : framed(1, name)))));
    const expected = names.map((name, index) => (index % 3 === 0 ? name : `{"name":"${name}"}`));
    const pages = await allPages(fixture, 'ListRecords', { pageSize: 7, newestFirst });
    expect(textsOf(...pages)).toEqual(newestFirst ? expected.toReversed() : expected);
    expect(pages).toHaveLength(5);
  });

  it('searches the decoded text, retains the bytes, and counts what it could not decode', async () => {
    const { fixture, logs } = await cluster([1], registry);
    logs[0].append(batchOf([framed(1, 'a'), framed(1, 'b'), framed(9, 'b')]));
    const page = await fixture.call('RecordService/SearchRecords', { parent, filter: { value: '"name":"b"' } });
    expect(page).toMatchObject({
      records: [{ offset: '1', valueBytes: 'AAAAAAFi', decodedValue: { format: 'DECODED_FORMAT_AVRO', schemaId: 1 } }],
      skippedRecordCount: 1,
    });
  });

  it('counts the decoded size against the page and the budget', async () => {
    const { fixture, logs } = await cluster([1], registry);
    logs[0].append(batchOf([...Array.from({ length: 5 }, () => framed(2, 'a')), framed(2, 'a'.repeat(1_000_000))]));
    const pages = await allPages(fixture, 'ListRecords', {});
    expect(pages.map((page) => recordsOf([page]).length)).toEqual([4, 2]);
    expect(recordsOf(pages)[5]?.decodedValue).toMatchObject({
      errorMessage: expect.stringContaining('too many') as string,
    });
    const search = { parent, filter: { value: 'z' }, maxScannedBytes: 500_000 };
    expect(await fixture.call('RecordService/SearchRecords', search)).toMatchObject({ scannedRecordCount: 2 });
  });

  it('serves other callers while the registry hangs, and waits for it only once', async () => {
    let lookups = 0;
    const { fixture, logs } = await cluster([1, 2], () => new Promise(() => (lookups += 1)));
    logs[0].append(batchOf([framed(1, 'a'), framed(2, 'b')]));
    logs[1].append(batchOf(['plain']));
    const tail = fixture.stream('RecordService/TailRecords', {
      parent,
      partitionIndexes: [0],
      start: { position: { case: 'offset', value: 0n } },
    });
    await fixture.time.advance(500);
    expect(textsOf(await fixture.call('RecordService/ListRecords', { parent, partitionIndexes: [1] }))).toEqual([
      'plain',
    ]);
    expect(recordsOf(tail.messages)).toEqual([]);
    await fixture.time.advance(3_000);
    const listed = await fixture.call('RecordService/ListRecords', { parent, partitionIndexes: [0] });
    expect(recordsOf([...tail.messages, listed]).map((each) => each.decodedValue?.errorMessage)).toEqual(
      Array(4).fill('the schema registry did not respond within 3000 ms'),
    );
    expect(lookups).toBe(1);
  });

  it('decodes for eight calls at a time, four of one principal, and for the others in their turn', async () => {
    const lookups: (() => void)[] = [];
    const { fixture, logs } = await cluster(
      [1],
      (locator) => new Promise((resolve) => lookups.push(() => resolve(registry(locator)))),
    );
    logs[0].append(batchOf([framed(1, 'a')]));
    const tails = [...Array<string>(9).fill('User:mallory'), ...['a', 'b', 'c', 'd'].map((name) => `User:${name}`)].map(
      (principal) => fixture.stream('RecordService/TailRecords', FROM_START, principal),
    );
    for (const count of [8, 4, 1]) {
      await fixture.time.advance(100);
      expect(lookups).toHaveLength(count);
      for (const respond of lookups.splice(0)) respond();
    }
    await fixture.time.advance(100);
    expect(tails.flatMap(({ messages }) => textsOf(...messages))).toEqual(Array(13).fill('{"name":"a"}'));
  });

  it('pauses decoding for a principal whose records have stopped the decoder three times, also in a new call', async () => {
    const { fixture, logs } = await cluster([1], registry);
    const tail = fixture.stream('RecordService/TailRecords', FROM_START);
    const outcomes = (...pages: Page[]) =>
      recordsOf(pages).map(({ decodedValue }) => decodedValue?.errorMessage?.split(' for ')[0] ?? decodedValue?.json);
    const append = async (text: string, thenMs = 1_000) => {
      logs[0].append(batchOf([framed(1, text)]));
      await fixture.time.advance(thenMs);
    };
    for (const text of ['spin', '!', 'spin', 'a', 'spin', 'spin']) await append(text);
    const paused = 'decoding is paused';
    expect(outcomes(await fixture.call('RecordService/ListRecords', { parent }))).toEqual(Array(6).fill(paused));
    await append('b', 58_000);
    await append('c');
    const before = ['stopped', 'does not match', 'stopped', '{"name":"a"}', 'stopped'];
    expect(outcomes(...tail.messages)).toEqual([...before, paused, paused, '{"name":"c"}']);
  });

  it('decodes with a schema file', async () => {
    const { fixture, logs } = await cluster([1]);
    logs[0].append(batchOf(['a']));
    const valueSerde = { schemaFiles: [{ path: 'a.avsc', text: 'local' }] };
    expect(textsOf(await fixture.call('RecordService/ListRecords', { parent, valueSerde }))).toEqual(['{"local":"a"}']);
  });

  it.each([
    [{ schemaFiles: [{ path: 'a.avsc', text: '' }] }, 'value_serde.schema_files: is empty'],
    [{ format: SerdeFormat.RAW, schemaFiles: [{ path: 'a.avsc' }] }, 'set only one'],
    [{ subject: 'subjects/a' }, 'only for producing'],
    [{ messageName: 'A' }, 'needs a schema'],
  ])('rejects the serde %j', async (valueSerde, message) => {
    const { fixture } = await cluster([1]);
    expect((await fixture.call('RecordService/ListRecords', { parent, valueSerde })).failure?.message).toContain(
      message,
    );
  });
});

describe('producing records with schemas', () => {
  const serdes = { keySerde: { format: SerdeFormat.INT64 }, valueSerde: { format: SerdeFormat.REGISTRY } };
  const record = (value: string) => ({
    keyData: { case: 'key', value: '9007199254740993' },
    valueData: { case: 'value', value },
  });

  it('encodes keys and values, and leaves null as it is', async () => {
    const { fixture } = await cluster([1], registry);
    await fixture.call('RecordService/ProduceRecords', { parent, ...serdes, records: [{}, record('{"name":"b"}')] });
    const [empty, encoded] = recordsOf([await fixture.call('RecordService/ListRecords', { parent })]);
    expect(empty).not.toHaveProperty('valueBytes');
    expect(encoded).toMatchObject({ decodedKey: { json: '9007199254740993' }, valueBytes: 'AAAAAAFi' });
  });

  it.each([
    [serdes, record('{"other":"b"}'), 'records[1].value: does not match'],
    [serdes, { valueData: { case: 'valueBytes', value: Buffer.from('x') } }, 'records[1].value_bytes'],
    [{ valueSerde: { subject: 'subjects/other' } }, {}, 'unknown'],
  ])('writes nothing if a record or the subject does not fit (%#)', async (fields, second, message) => {
    const { fixture, logs } = await cluster([1], registry);
    const request = { parent, ...fields, records: [record('{"name":"a"}'), second] };
    expect((await fixture.call('RecordService/ProduceRecords', request)).failure?.message).toContain(message);
    expect(logs[0].end).toBe(0);
  });
});
