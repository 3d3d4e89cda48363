import zlib from 'node:zlib';
import { reusedZlibContext } from './reused-zlib-context';
import { gzipCodec, reusingGzipCodec, reusingZstdCodec, zstdCodec } from './zlib-codecs';

const TEXT = Buffer.from(Array.from({ length: 40_000 }, (_, index) => `${index * index} `).join(''));

describe.each([
  ['gzip', reusingGzipCodec, gzipCodec, (bytes: Buffer) => zlib.gzipSync(bytes)],
  ['zstd', reusingZstdCodec, zstdCodec, (bytes: Buffer) => zlib.zstdCompressSync(bytes)],
] as const)('the reused %s context', (_name, create, publicCodec, compress) => {
  it('is available in this version of Node.js', () => {
    expect(create()).not.toBe(publicCodec);
  });

  it("agrees with Node's public API on each frame, whatever frame came before", () => {
    const frame = compress(TEXT);
    const short = compress(TEXT.subarray(0, 100));
    const half = frame.length >> 1;
    const inputs = [
      frame,
      short,
      compress(Buffer.alloc(0)),
      compress(Buffer.concat([TEXT, Buffer.from('!')])),
      Buffer.alloc(0),
      frame.subarray(0, 3),
      frame.subarray(0, half),
      frame.subarray(half),
      frame.subarray(0, -1),
      Buffer.concat([short, short]),
      Buffer.concat([short, Buffer.alloc(4)]),
    ];
    const output = Buffer.alloc(TEXT.length + 1);
    const run = ({ decompressInto }: typeof publicCodec, bytes: Buffer) => {
      const outcome = decompressInto(bytes, output.fill(0), TEXT.length);
      return typeof outcome === 'string'
        ? outcome
        : output.subarray(0, outcome).equals(TEXT.subarray(0, outcome)) && outcome;
    };
    const expected = inputs.map((bytes) => run(publicCodec, bytes));
    expect(expected).toEqual([TEXT.length, 100, 0, 'too large', ...Array<string>(7).fill('corrupt')]);
    const codec = create();
    for (const before of inputs) {
      expect(inputs.map((bytes) => (run(codec, before), run(codec, bytes)))).toEqual(expected);
    }
  });
});

describe('reusedZlibContext', () => {
  const options = {
    create: () => zlib.createGunzip(),
    finishFlush: zlib.constants.Z_FINISH,
    reset: (engine: zlib.ZlibReset) => engine.reset(),
    compressSync: (bytes: Buffer) => zlib.gzipSync(bytes),
  };

  it('is unavailable if a private field is missing', () => {
    const create = () => Object.assign(zlib.createGunzip(), { _writeState: undefined });
    expect(reusedZlibContext({ ...options, create })).toBeUndefined();
  });

  it('is unavailable if the context accepts a truncated frame', () => {
    expect(reusedZlibContext(options)).toBeDefined();
    expect(reusedZlibContext({ ...options, finishFlush: zlib.constants.Z_SYNC_FLUSH })).toBeUndefined();
  });
});
