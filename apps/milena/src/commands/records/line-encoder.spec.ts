import { createLineEncoder, type EncoderOptions } from './line-encoder';

async function encode(options: Partial<EncoderOptions>, ...lines: string[]) {
  const encoder = await createLineEncoder('orders', { bootstrapServer: 'localhost:1', ...options });
  const { records, failure } = await encoder(lines.map((line) => Buffer.from(line, 'latin1')));
  const texts = records.map(({ key, value }) => [key?.toString('latin1'), value.toString('latin1')]);
  return { records: texts, failure: failure?.message };
}

describe('the line encoder', () => {
  it('stops at a line that lacks the key separator', async () => {
    expect(await encode({ keySeparator: ':' }, 'a:1:2', 'b', 'c:3')).toEqual({
      records: [['a', '1:2']],
      failure: 'line 2: no key separator ":" found; this and later lines are not produced',
    });
  });

  it('skips a blank line, unless it has the key separator', async () => {
    expect(await encode({ keySeparator: '\t' }, '\t', ' ', '')).toEqual({ records: [['', '']], failure: undefined });
  });

  it('skips and counts blank lines if it encodes', async () => {
    expect(await encode({ keySeparator: ':', valueFormat: 'int32' }, '', 'a:1', ' \t', 'b:x')).toEqual({
      records: [['a', '\0\0\0\x01']],
      failure: expect.stringMatching(/^line 4: value: /),
    });
  });

  it.each([
    ['Latin-1', 'gr\xfcn'],
    ['UTF-16', '\xff\xfea\0'],
    ['UTF-16 without a byte order mark', 'a\0'],
  ])('produces an empty line if it does not encode, and stops at a line in %s', async (_, line) => {
    expect(await encode({}, '', line, 'b')).toEqual({
      records: [[undefined, '']],
      failure: 'line 2: not UTF-8 text; save the file as UTF-8; this and later lines are not produced',
    });
  });
});
