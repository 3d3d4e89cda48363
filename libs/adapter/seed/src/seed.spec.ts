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
    [{ topics: 'orders' }, 'topics must be an array'],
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
  it('rejects an integer that it would round', async () => {
    const path = join(mkdtempSync(join(tmpdir(), 'milena-seed-')), 'seed.yaml');
    writeFileSync(path, 'a: [9007199254740991, 1.5]');
    expect(await readSeedFile(path)).toEqual({ a: [9007199254740991, 1.5] });
    writeFileSync(path, 'a: { id: 9007199254740993 }');
    await expect(readSeedFile(path)).rejects.toThrow('9007199254740993 is too large');
    rmSync(join(path, '..'), { recursive: true });
  });
});
