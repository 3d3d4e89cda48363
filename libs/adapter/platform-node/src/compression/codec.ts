import type { CompressionCodec, DecompressionFailure } from '@milena/platform';

/** The decompressed bytes, or the reason why decompression failed. */
export type Decompressed = Buffer | DecompressionFailure;

/**
 * A compression codec with synchronous and asynchronous decompression. Limits and failures are as described at
 * `Compressor`.
 */
export interface Codec {
  decompressSync(bytes: Buffer, bytesMax: number): Decompressed;
  readonly decompress: (bytes: Buffer, bytesMax: number) => Promise<Decompressed>;
  /**
   * Decompresses in a worker thread with its own heap. Set for codecs in which a few bytes can expand to many megabytes
   * without declaring the size.
   */
  readonly decompressApart?: Codec['decompress'];
  compress(bytes: Buffer, level?: number): Promise<Buffer>;
}

/** A loader for each codec, called when the codec is first needed. */
export type Codecs = Readonly<Record<CompressionCodec, () => Codec | Promise<Codec>>>;
