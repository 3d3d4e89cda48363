/** How records can be compressed, by the names that Kafka's configuration uses. */
export type CompressionCodec = 'gzip' | 'snappy' | 'lz4' | 'zstd';

/** Why bytes were not decompressed: they are not what the codec makes, or they hold more than was allowed. */
export type DecompressionFailure = 'damaged' | 'too large';

/**
 * Compresses and decompresses away from the event loop. The bytes handed in must not change until the answer is there. Only
 * a few calls run at a time, whatever is asked for; the others wait in line.
 */
export interface Compressor {
  /**
   * What `bytes` hold: exactly one frame of the codec, for snappy also in the blocks of Java's clients. However much they
   * claim to hold, little more than `bytesMax` is allocated. What takes less time than to leave the event loop is answered
   * at once. Never rejects.
   */
  decompress(
    codec: CompressionCodec,
    bytes: Buffer,
    bytesMax: number,
  ): Buffer | DecompressionFailure | Promise<Buffer | DecompressionFailure>;
  /** Compresses at `level`, or at the codec's usual one; snappy and lz4 know one level only. */
  compress(codec: CompressionCodec, bytes: Buffer, level?: number): Promise<Buffer>;
  /**
   * The same compressor, with the same line, that tells `onWork` before each answer how long was worked for it away from the
   * event loop, milliseconds: without the time in line.
   */
  timed(onWork: (ms: number) => void): Compressor;
}
