import type { Gunzip, ZstdDecompress } from 'node:zlib';
import type { DecompressionFailure } from '@milena/platform';
import type { ZlibResult } from './call-in-worker';
import { releaseBuffer } from './release-buffer';

/** Chunks in memory of this size are freed while they are joined. Smaller ones may be slices of Node's pool. */
const FREED_BYTES_MIN = 256 * 1024;

/** Like zlib's functions with a callback, which hold the content twice until the garbage collector runs. */
export function decompressInChunks(
  engine: Gunzip | ZstdDecompress,
  bytes: Buffer,
  bytesMax: number,
): Promise<ZlibResult | DecompressionFailure> {
  const chunks: Buffer[] = [];
  let length = 0;
  return new Promise((resolve) => {
    engine.on('data', (chunk: Buffer) => {
      length += chunk.length;
      if (length <= bytesMax) return void chunks.push(chunk);
      engine.destroy();
      resolve('too large');
    });
    engine.on('error', () => resolve('corrupt'));
    engine.on('end', () => {
      resolve({ buffer: join(chunks, length), engine });
      engine.close();
    });
    engine.end(bytes);
  });
}

function join(chunks: readonly Buffer[], length: number): Buffer {
  const [first] = chunks;
  if (first !== undefined && chunks.length === 1) return first;
  const content = Buffer.allocUnsafe(length);
  let at = 0;
  for (const [index, chunk] of chunks.entries()) {
    at += chunk.copy(content, at);
    // Successive chunks may share their memory, and the engine still has that of the last.
    const next = chunks[index + 1];
    if (next !== undefined && next.buffer !== chunk.buffer && chunk.buffer.byteLength >= FREED_BYTES_MIN)
      releaseBuffer(Buffer.from(chunk.buffer));
  }
  return content;
}
