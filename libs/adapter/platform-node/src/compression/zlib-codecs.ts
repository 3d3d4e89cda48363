import { promisify } from 'node:util';
import zlib from 'node:zlib';
import { callInWorker, type ZlibError, type ZlibResult } from './call-in-worker';
import { copyingInto, type Codec, type Decompressed } from './codec';
import { decompressInChunks } from './decompress-in-chunks';
import { reusedZlibContext } from './reused-zlib-context';

/**
 * Bounds for zlib's output chunk size. With the default of 16 KiB, large outputs cause too many event loop callbacks.
 */
const CHUNK_BYTES = { min: 16 * 1024, max: 1024 * 1024 } as const;

interface DecompressOptions {
  readonly info: true;
  readonly maxOutputLength: number;
  readonly chunkSize: number;
}

function optionsFor(bytes: Buffer, bytesMax: number): DecompressOptions {
  const chunkSize = Math.min(CHUNK_BYTES.max, Math.max(CHUNK_BYTES.min, bytes.length * 4));
  return { info: true, maxOutputLength: Math.max(1, bytesMax), chunkSize };
}

const ENGINES = {
  gunzip: (options: DecompressOptions) => zlib.createGunzip(options),
  zstdDecompress: (options: DecompressOptions) => zlib.createZstdDecompress(options),
} as const;

function failureOf(error: unknown): Decompressed {
  return (error as ZlibError).code === 'ERR_BUFFER_TOO_LARGE' ? 'too large' : 'corrupt';
}

/** Builds a codec on zlib. `isIntact` is an additional integrity check on output that zlib has accepted. */
function zlibCodec(
  name: 'gunzip' | 'zstdDecompress',
  compress: Codec['compress'],
  isIntact: (bytes: Buffer, contentBytes: number) => boolean = () => true,
): Codec {
  const checked = (bytes: Buffer, result: unknown): Decompressed => {
    // zlib ignores bytes after the frame. With `info` it also returns the engine, which shows how much input was
    // consumed.
    const { buffer, engine } = result as ZlibResult;
    return engine.bytesWritten === bytes.length && isIntact(bytes, buffer.length) ? buffer : 'corrupt';
  };
  const decompress: Codec['decompress'] = (bytes, bytesMax) =>
    decompressInChunks(ENGINES[name](optionsFor(bytes, bytesMax)), bytes, bytesMax).then((outcome) =>
      typeof outcome === 'string' ? outcome : checked(bytes, outcome),
    );
  return {
    decompressInto: copyingInto((bytes, bytesMax) => {
      try {
        return checked(bytes, zlib[`${name}Sync`](bytes, optionsFor(bytes, bytesMax)));
      } catch (error) {
        return failureOf(error);
      }
    }),
    decompress,
    decompressApart: (bytes, bytesMax) =>
      callInWorker(`${name}Sync`, bytes, optionsFor(bytes, bytesMax)).then(
        (outcome) => ('buffer' in outcome ? checked(bytes, outcome) : failureOf(outcome)),
        // Failing to start a worker (no thread or file descriptor) does not mean corrupt input, so use the thread pool.
        () => decompress(bytes, bytesMax),
      ),
    compress,
  };
}

function isOneGzipMember(bytes: Buffer, contentBytes: number): boolean {
  return bytes.readUInt32LE(bytes.length - 4) === contentBytes;
}

/**
 * The gzip codec. It accepts only a single member, checked by the trailing length, because zlib concatenates several
 * members while librdkafka reads only the first.
 */
export const gzipCodec: Codec = zlibCodec(
  'gunzip',
  (bytes, level = zlib.constants.Z_DEFAULT_COMPRESSION) => promisify(zlib.gzip)(bytes, { level }),
  isOneGzipMember,
);

/** The Zstandard codec. It accepts exactly one frame. */
export const zstdCodec: Codec = zlibCodec('zstdDecompress', (bytes, level = zlib.constants.ZSTD_CLEVEL_DEFAULT) =>
  promisify(zlib.zstdCompress)(bytes, { params: { [zlib.constants.ZSTD_c_compressionLevel]: level } }),
);

/** Creates a gzip codec that reuses one context for synchronous calls, or returns `gzipCodec` if Node.js cannot. */
export function reusingGzipCodec(): Codec {
  const inflate = reusedZlibContext({
    create: () => zlib.createGunzip(),
    finishFlush: zlib.constants.Z_FINISH,
    reset: (engine) => engine.reset(),
    compressSync: (bytes) => zlib.gzipSync(bytes),
  });
  if (inflate === undefined) return gzipCodec;
  return {
    ...gzipCodec,
    decompressInto(bytes, output, bytesMax) {
      const length = inflate(bytes, output, bytesMax);
      return typeof length === 'string' || isOneGzipMember(bytes, length) ? length : 'corrupt';
    },
  };
}

/** Creates a zstd codec that reuses one context for synchronous calls, or returns `zstdCodec` if Node.js cannot. */
export function reusingZstdCodec(): Codec {
  // After a complete frame zstd expects the next one. Node's `reset` would allocate a new context.
  const decompressInto = reusedZlibContext({
    create: () => zlib.createZstdDecompress(),
    finishFlush: zlib.constants.ZSTD_e_end,
    compressSync: (bytes) => zlib.zstdCompressSync(bytes),
    reset: undefined,
  });
  return decompressInto === undefined ? zstdCodec : { ...zstdCodec, decompressInto };
}
