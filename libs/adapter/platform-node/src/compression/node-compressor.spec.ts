import { execFileSync } from 'node:child_process';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { buildSync } from 'esbuild';
import { compressFrameSync } from 'lz4-napi';
import { compressSync } from 'snappy';
import { describeCompressorContract } from '@milena/platform/testing';
import { NATIVE_CODECS } from './native-codecs';
import { createNodeCompressor } from './node-compressor';

const MIB = 1024 * 1024;

describeCompressorContract('the compressor of Node', () => createNodeCompressor(NATIVE_CODECS));

describe('createNodeCompressor', () => {
  const compressor = createNodeCompressor(NATIVE_CODECS);

  it('reads the blocks of snappy-java', async () => {
    const block = (text: string) => {
      const bytes = compressSync(text);
      const length = Buffer.alloc(4);
      length.writeUInt32BE(bytes.length);
      return Buffer.concat([length, bytes]);
    };
    const header = Buffer.from('82534e41505059000000000100000001', 'hex');
    const stream = Buffer.concat([header, block('one '), block('two')]);
    expect(String(await compressor.decompress('snappy', stream, 100))).toBe('one two');
    expect(await compressor.decompress('snappy', stream.subarray(0, -1), 100)).toBe('corrupt');
    expect(await compressor.decompress('snappy', header, 100)).toBe('corrupt');
  });

  it.each([
    ['gzip', () => gzipSync(Buffer.alloc(200 * MIB))],
    ['lz4', () => compressFrameSync(Buffer.alloc(200 * MIB))],
    ['zstd', () => zstdCompressSync(Buffer.alloc(200 * MIB))],
    ['snappy', () => Buffer.from('ffffffff0f0061', 'hex')],
  ] as const)('does not decompress a %s decompression bomb', async (codec, make) => {
    const bomb = make();
    const before = process.memoryUsage.rss();
    expect(await compressor.decompress(codec, bomb, 4 * MIB)).toBe('too large');
    expect(process.memoryUsage.rss() - before).toBeLessThan(100 * MIB);
  });

  describe.each(['gzip', 'zstd'] as const)('with a %s frame of many megabytes', (codec) => {
    const content = Buffer.alloc(20 * MIB, 'all work and no play');

    it('decompresses it only within the limit and if the frame is intact', async () => {
      const frame = await compressor.compress(codec, content);
      const opened = await compressor.decompress(codec, frame, content.length);
      expect(Buffer.isBuffer(opened) && opened.equals(content)).toBe(true);
      expect(await compressor.decompress(codec, frame, content.length - 1)).toBe('too large');
      for (const corrupt of [frame.subarray(0, -1), Buffer.concat([frame, Buffer.from('more')])])
        expect(await compressor.decompress(codec, corrupt, 64 * MIB)).toBe('corrupt');
    });

    it('reports the time of each task only to the view that submitted it', async () => {
      const own: number[] = [];
      const others: number[] = [];
      const timed = compressor.timed((ms) => own.push(ms));
      const frame = await compressor.timed((ms) => others.push(ms)).compress(codec, content);
      expect(await timed.decompress(codec, frame, 16 * MIB)).toBe('too large');
      // One attempt in the queue for ordinary frames, and one in a worker thread.
      expect([own, others].map((all) => all.map((ms) => ms > 0))).toEqual([[true, true], [true]]);
    });

    it('lets an ordinary frame overtake queued decompression bombs', async () => {
      const bomb = await compressor.compress(codec, content);
      const ordinary = await compressor.compress(codec, content.subarray(0, MIB));
      const outcomes: string[] = [];
      const open = async (frame: Buffer) => {
        const outcome = await compressor.decompress(codec, frame, 16 * MIB);
        outcomes.push(Buffer.isBuffer(outcome) ? 'opened' : outcome);
      };
      await Promise.all([...Array<Buffer>(12).fill(bomb), ordinary].map(open));
      expect(outcomes.filter((each) => each === 'too large')).toHaveLength(12);
      expect(outcomes.indexOf('opened')).toBeLessThan(10);
    });
  });

  describe.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)('with an inline budget for %s', (codec) => {
    const content = Buffer.alloc(MIB, 'all work and no play');
    const ample = { budgetMs: 60_000 };
    const isContent = (outcome: unknown) => Buffer.isBuffer(outcome) && outcome.equals(content);

    it('uses the thread pool once the budget is spent, until the next turn of the event loop', async () => {
      const frame = await compressor.compress(codec, content);
      const small = await compressor.compress(codec, Buffer.from('small'));
      const tight = { budgetMs: 1e-6 };
      await nextTurn();
      expect(isContent(compressor.decompress(codec, frame, MIB, tight))).toBe(true);
      const second = compressor.decompress(codec, frame, MIB, tight);
      expect(second).toBeInstanceOf(Promise);
      expect(compressor.decompress(codec, small, MIB, tight)).toEqual(Buffer.from('small'));
      expect(isContent(await second)).toBe(true);
      await nextTurn();
      expect(isContent(compressor.decompress(codec, frame, MIB, tight))).toBe(true);
    });

    it('enforces the limit, and reports the time that a rejected frame took', async () => {
      const frame = await compressor.compress(codec, content);
      const reported: number[] = [];
      const timed = compressor.timed((ms) => reported.push(ms));
      expect(timed.decompress(codec, frame, MIB - 1, ample)).toBe('too large');
      expect(reported).toHaveLength(1);
      expect(compressor.decompress(codec, frame.subarray(0, -1), MIB, ample)).toBe('corrupt');
    });

    it('leaves a frame of many megabytes to other threads', async () => {
      const large = Buffer.alloc(9 * MIB);
      const outcome = compressor.decompress(codec, await compressor.compress(codec, large), 64 * MIB, ample);
      expect(outcome).toBeInstanceOf(Promise);
      expect(large.equals((await outcome) as Buffer)).toBe(true);
    });

    it('does not overwrite the result of a call without a budget', async () => {
      const [one, two] = await Promise.all(['one', 'two'].map((text) => compressor.compress(codec, Buffer.from(text))));
      const owned = compressor.decompress(codec, one!, MIB);
      expect(compressor.decompress(codec, two!, MIB, ample)).toEqual(Buffer.from('two'));
      expect(owned).toEqual(Buffer.from('one'));
    });
  });

  it('decompresses large frames even if no worker thread can be started', () => {
    const contents = `
      import { gzipSync } from 'node:zlib';
      import { gzipCodec } from './zlib-codecs';
      gzipCodec.decompressApart(gzipSync(Buffer.alloc(${MIB})), ${MIB}).then(({ length }) => console.log(String(length)));`;
    const built = buildSync({
      stdin: { contents, resolveDir: __dirname },
      bundle: true,
      write: false,
      platform: 'node',
    });
    const text = execFileSync(process.execPath, ['--permission', '-e', built.outputFiles[0]!.text]);
    expect(Number(text)).toBe(MIB);
  });

  it('compresses better at a higher level', async () => {
    const text = Buffer.from(Array.from({ length: 20_000 }, (_, index) => `${index * index} `).join(''));
    for (const [codec, low, high] of [
      ['gzip', 1, 9],
      ['zstd', -50, 19],
    ] as const) {
      const sizes = [await compressor.compress(codec, text, low), await compressor.compress(codec, text, high)];
      expect(sizes[1]!.length).toBeLessThan(sizes[0]!.length);
    }
  });
});
