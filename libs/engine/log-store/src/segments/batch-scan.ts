import { MalformedInput } from '@milena/bytes';
import type { DiskFile } from '@milena/platform';
import { BATCH_HEADER_BYTES, readBatchHeader, type BatchHeader } from '@milena/record-batch';

/** A batch header and the file position at which the batch starts. */
export interface ScannedBatch {
  readonly header: BatchHeader;
  readonly position: number;
}

const CHUNK_BYTES_MIN = 4 * 1024;
const CHUNK_BYTES_MAX = 64 * 1024;
/** The bytes of a segment that one of the `ReadSteps` of a long scan covers. One read from the disk loads them. */
export const STEP_BYTES = 128 * 1024;
const NO_BYTES = Buffer.alloc(0);

/**
 * Iterates over the batch headers between two file positions without decoding records. Small batches are read in
 * chunks; of a large batch, only the start is read. Throws MalformedInput if a header is invalid or a batch extends
 * beyond `end`.
 */
export function* scanHeaders(file: DiskFile, start: number, end: number): Generator<ScannedBatch, void, undefined> {
  let chunk = NO_BYTES;
  let chunkStart = start;
  for (let position = start; position < end;) {
    if (end - position < BATCH_HEADER_BYTES)
      throw new MalformedInput(`batch header at position ${position} is truncated`);
    if (position + BATCH_HEADER_BYTES > chunkStart + chunk.length) {
      const wanted = chunk.length === 0 ? CHUNK_BYTES_MIN : CHUNK_BYTES_MAX;
      chunk = Buffer.allocUnsafe(Math.min(wanted, end - position));
      chunkStart = position;
      const count = file.pread(chunk, position);
      if (count < BATCH_HEADER_BYTES) throw new MalformedInput(`file ends inside the batch at position ${position}`);
      chunk = chunk.subarray(0, count);
    }
    const header = readBatchHeader(chunk, position - chunkStart);
    if (position + header.sizeInBytes > end) throw new MalformedInput(`batch at position ${position} is truncated`);
    yield { header, position };
    position += header.sizeInBytes;
  }
}
