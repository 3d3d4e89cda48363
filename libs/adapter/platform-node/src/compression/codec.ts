import type { CompressionCodec, DecompressionFailure } from '@milena/platform';

/** The decompressed bytes, or the reason why decompression failed. */
export type Decompressed = Buffer | DecompressionFailure;

/**
 * Decompresses synchronously to the start of `output`, which is longer than `bytesMax`, and returns the number of bytes
 * written.
 */
export type DecompressInto = (bytes: Buffer, output: Buffer, bytesMax: number) => number | DecompressionFailure;

/** Builds a `DecompressInto` on a function that allocates its result and enforces `bytesMax`. */
export function copyingInto(decompressSync: (bytes: Buffer, bytesMax: number) => Decompressed): DecompressInto {
  return (bytes, output, bytesMax) => {
    const content = decompressSync(bytes, bytesMax);
    if (typeof content === 'string') return content;
    return content.length > bytesMax ? 'too large' : content.copy(output);
  };
}

/**
 * A compression codec with synchronous and asynchronous decompression. Limits and failures are as described at
 * `Compressor`.
 */
export interface Codec {
  readonly decompressInto: DecompressInto;
  readonly decompress: (bytes: Buffer, bytesMax: number) => Promise<Decompressed>;
  /**
   * Decompresses in a worker thread with its own heap. Set for codecs in which a few bytes can expand to many megabytes
   * without declaring the size.
   */
  readonly decompressApart: Codec['decompress'] | undefined;
  compress(bytes: Buffer, level?: number): Promise<Buffer>;
}

/** A loader for each codec, called when the codec is first needed. */
export type Codecs = Readonly<Record<CompressionCodec, () => Codec | Promise<Codec>>>;
