import { Readable } from 'node:stream';
import { readLines } from './read-lines';

async function lines(chunks: readonly string[], bytesMax?: number): Promise<string[][]> {
  const groups: string[][] = [];
  const input = Readable.from(chunks.map((chunk) => Buffer.from(chunk))) as AsyncIterable<Buffer>;
  for await (const group of readLines(input, bytesMax)) groups.push(group.map(String));
  return groups;
}

describe('readLines', () => {
  it('yields the lines of a chunk together, joins lines split across chunks, and keeps empty lines', async () => {
    expect(await lines(['a\nb\nc', 'd', 'e\n\n', 'f'])).toEqual([['a', 'b'], ['cde', ''], ['f']]);
    expect(await lines(['a\n'])).toEqual([['a']]);
    expect(await lines([])).toEqual([]);
  });

  it.each([
    [['a\r\nb\r\n'], ['a', 'b']],
    [
      ['a\r', '\nb\r', '', '\n', '\n'],
      ['a', 'b', ''],
    ],
    [['a\rb\r\r\nc'], ['a', 'b', '', 'c']],
    [['\ufeffa\n\ufeffb'], ['a', '\ufeffb']],
    [['\ufeff'], []],
  ])("splits %j as Kafka's console producer does, without a leading byte order mark", async (chunks, expected) => {
    expect((await lines(chunks)).flat()).toEqual(expected);
  });

  it('rejects a line that exceeds the limit', async () => {
    await expect(lines(['abc', 'def'], 5)).rejects.toThrow('longer than 5 bytes');
  });
});
