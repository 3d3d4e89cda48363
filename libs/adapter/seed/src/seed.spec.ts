import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseSeed, parseTopicList, partitionOfMessage, readSeedFile } from '.';

describe('parseSeed', () => {
  it('converts topics, records and schemas to what requests need', () => {
    const { topics, schemas } = parseSeed({
      topics: {
        orders: { partitions: 3, config: { 'retention.ms': 5 }, messages: ['a', { key: 7, value: { n: 1 } }] },
      },
      schemaRegistry: { subjects: { 'a/b': [{ schema: { type: 'string' } }] } },
    });
    expect(topics).toMatchObject([
      {
        numPartitions: 3,
        replicationFactor: -1,
        configs: [{ name: 'retention.ms', value: '5' }],
        messages: [
          { record: { key: null, value: Buffer.from('a') } },
          { record: { key: Buffer.from('7'), value: Buffer.from('{"n":1}') } },
        ],
      },
    ]);
    const body = JSON.stringify({ schema: '{"type":"string"}' });
    expect(schemas).toEqual([{ subject: 'a/b', path: '/subjects/a%2Fb/versions', body }]);
  });

  it.each([
    [{ topic: [] }, 'did you mean topics?'],
    [{ developmentDefaults: 'no' }, 'developmentDefaults must be true or false'],
    [{ topics: 'orders' }, 'topics must be an array'],
    [{ topics: [{ a: { partitions: 3 } }] }, 'a topic in a list must be a name, or an object such as'],
    [{ config: { num: { partitions: 3 } } }, 'num in config must be a single value'],
    [{ topics: { a: { partitions: '3' } } }, 'partitions of a must be an integer'],
    [{ topics: { a: { config: ['x'] } } }, 'config of a must be an object'],
    [{ topics: { a: { messages: [{ id: 1 }] } } }, 'unknown property id in a message'],
    [{ schemaRegistry: { subjects: { a: 'text' } } }, 'a schema of subject a must be an object'],
    ['text', 'the cluster options must be an object'],
  ])('rejects %j', (options, message) => expect(() => parseSeed(options)).toThrow(message));

  it('leaves it to the caller to reject a partition that the topic lacks', () => {
    const [message] = parseSeed({ topics: { a: { messages: [{ value: 1, partition: 2 }] } } }).topics[0]!.messages;
    expect(() => partitionOfMessage(message!, 2)).toThrow('from 0 to 1, got 2');
  });
});

describe('parseTopicList', () => {
  const parsed = (text: string) =>
    parseTopicList(text).map(
      ({ name, numPartitions, replicationFactor, configs }) =>
        `${name} ${numPartitions} ${replicationFactor} ${configs[0]?.value ?? '-'}`,
    );

  it.each([
    ['', []],
    ['a:3:1,b:1:2:compact', ['a 3 1 -', 'b 1 2 compact']],
    ['a,\n b::2', ['a -1 -1 -', 'b -1 2 -']],
    ['a:1:1:compact,delete,b', ['a 1 1 compact,delete', 'b -1 -1 -']],
    ['a:1:1:compact,deleted:2', ['a 1 1 compact', 'deleted 2 -1 -']],
  ])('parses %j', (text, topics) => expect(parsed(text)).toEqual(topics));

  it.each(['a:x', 'a:0', ':1', 'a:1:1:compact:x'])('rejects %s', (text) =>
    expect(() => parsed(text)).toThrow(/must be/),
  );
});

describe('readSeedFile', () => {
  const path = join(mkdtempSync(join(tmpdir(), 'milena-seed-')), 'seed.yaml');
  afterAll(() => rmSync(join(path, '..'), { recursive: true }));

  function read(text: string): Promise<unknown> {
    writeFileSync(path, text);
    return readSeedFile(path);
  }

  it.each<[string, string | undefined]>([
    ...['007', '1.10', '12345678901234567.89', '9007199254740993', '1e3', '0x1F', '+49', '-0', '.inf', 'True'].map(
      (text): [string, string] => [text, text],
    ),
    [
      '{ price: 1.10, id: 9007199254740993, 2: [True, ~], 01: 007 }',
      '{"price":1.10,"id":9007199254740993,"2":[true,null],"01":"007"}',
    ],
    ['null', undefined],
  ])('writes %s as it was typed', async (typed, written) => {
    const message = `{ key: ${typed}, value: ${typed}, headers: { a/b: ${typed} }, partition: 0 }`;
    for (const topics of [`{ t: { messages: [${message}] } }`, `[{ name: t, messages: [${message}] }]`]) {
      const { key, value, headers } = parseSeed(await read(`topics: ${topics}`)).topics[0]!.messages[0]!.record;
      expect([key, value, headers?.[0]?.value].map((bytes) => bytes?.toString())).toEqual([written, written, written]);
    }
  });

  it('reads names, passwords, configs and schemas as they were typed', async () => {
    const options = await read(`
      brokers: 03
      users: { 007: 1.10 }
      config: { broker.rack: 01, log.retention.ms: 9223372036854775807, super.users: }
      topics: [1.10, &base { name: 007, partitions: 3, messages: [1.0] }, { <<: *base, name: copy }]
      schemaRegistry: { subjects: { s: [{ schema: { type: long, default: 9007199254740993 } }] } }`);
    expect(options).toMatchObject({ users: { '007': '1.10' } });
    const messages = [{ record: { value: Buffer.from('1.0') } }];
    expect(parseSeed(options)).toMatchObject({
      brokers: 3,
      config: { 'broker.rack': '01', 'log.retention.ms': '9223372036854775807', 'super.users': '' },
      topics: [{ name: '1.10' }, { name: '007', numPartitions: 3, messages }, { name: 'copy', numPartitions: 3 }],
      schemas: [{ body: JSON.stringify({ schema: '{"type":"long","default":9007199254740993}' }) }],
    });
  });

  it('reads a quoted number or boolean where an option needs one', async () => {
    const seed = parseSeed(await read('{ brokers: "3", developmentDefaults: "false" }'));
    expect(seed).toMatchObject({ brokers: 3, developmentDefaults: false });
  });

  it.each(['a: 1\na: 2', 'a: 1\nvalue: !urgent'])('names the line of the mistake in %j', (text) =>
    expect(read(text)).rejects.toThrow('seed.yaml:2: '),
  );
});
