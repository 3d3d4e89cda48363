import { describeCompressorContract } from '@milena/platform/testing';
import { NATIVE_CODECS } from '../compression/native-codecs';
import { createNodeCompressor } from '../compression/node-compressor';
import { crc32c } from './crc32c';
import { PORTABLE_CODECS } from './portable-codecs';
import { scriptZstd } from './script-zstd';

const portable = createNodeCompressor({ ...PORTABLE_CODECS, zstd: () => scriptZstd });
const native = createNodeCompressor(NATIVE_CODECS);
const TEXT = Buffer.from(Array.from({ length: 40_000 }, (_, index) => `${index * index} `).join(''));

describeCompressorContract('the portable compressor', () => portable);

describe.each(['snappy', 'lz4', 'zstd'] as const)('portable %s', (codec) => {
  it('is compatible with the native codec in both directions', async () => {
    for (const [from, to] of [
      [native, portable],
      [portable, native],
    ] as const)
      expect(String(await to.decompress(codec, await from.compress(codec, TEXT), TEXT.length)) === String(TEXT)).toBe(
        true,
      );
  });

  it('does not overwrite a large result in the next call', async () => {
    const first = await portable.decompress(codec, await native.compress(codec, TEXT), TEXT.length);
    await portable.decompress(codec, await native.compress(codec, Buffer.alloc(TEXT.length)), TEXT.length);
    expect(String(first) === String(TEXT)).toBe(true);
  });

  it('still works after 2,000 corrupt frames', async () => {
    const text = Buffer.from('again and '.repeat(20));
    const frame = await native.compress(codec, text);
    // The decoder allocates and clears the declared window for each frame: 1 KiB instead of 2 MiB.
    if (codec === 'zstd') frame[5] = 0;
    for (let count = 0; count < 2_000; count += 1) {
      const corrupt = Buffer.from(frame);
      corrupt[6 + (count % (frame.length - 6))]! ^= 1 + (count % 251);
      await portable.decompress(codec, corrupt, 1_000);
    }
    expect(await portable.decompress(codec, frame, 1_000)).toEqual(text);
  });
});

it('portable lz4 reads a frame with block checksums, which aiokafka writes', async () => {
  const block = ['0c000000', '2f61620200ae506261626162', '35431b2a'].join('');
  const frame = Buffer.from(`04224d187040ad${block}${block}00000000`, 'hex');
  for (const compressor of [native, portable])
    expect(String(await compressor.decompress('lz4', frame, 100_000))).toBe('ab'.repeat(200));
});

it('the portable CRC is Castagnoli', () => {
  expect(crc32c(Buffer.from('123456789'))).toBe(0xe3069283);
});
