import { MalformedInput } from '@milena/bytes';
import type { DiskFile } from '@milena/platform';
import { BATCH_HEADER_BYTES, readBatchHeader, tryReadBatchHeader, type BatchHeader } from '@milena/record-batch';
import { readBytes, type ReadSteps } from '../base/read-steps';

/** A batch header and the file position at which the batch starts. */
export interface ScannedBatch {
  readonly header: BatchHeader;
  readonly position: number;
}

const CHUNK_BYTES_MIN = 4 * 1024;
const CHUNK_BYTES_MAX = 128 * 1024;
const NO_BYTES: Buffer = Buffer.alloc(0);

/**
 * Passes the batch headers between two file positions to `visit`, and returns the first batch for which that returns true.
 * Small batches are read in growing chunks; of a large batch, only the start is read. Throws MalformedInput if a header is
 * invalid or a batch extends beyond `end`.
 */
export function* scanHeaders(
  file: DiskFile,
  start: number,
  end: number,
  visit: (batch: ScannedBatch) => boolean | void,
): ReadSteps<ScannedBatch | undefined> {
  let chunk = NO_BYTES;
  let chunkStart = start;
  for (let position = start, lastBytes = 0; position < end; position += lastBytes) {
    if (end - position < BATCH_HEADER_BYTES)
      throw new MalformedInput(`batch header at position ${position} is truncated`);
    if (position + BATCH_HEADER_BYTES > chunkStart + chunk.length) {
      const grown = Math.min(Math.max(2 * chunk.length, CHUNK_BYTES_MIN), CHUNK_BYTES_MAX);
      const wanted = lastBytes > CHUNK_BYTES_MAX / 2 ? BATCH_HEADER_BYTES : grown;
      chunk = yield* readBytes(file, position, Math.min(wanted, end - position));
      chunkStart = position;
      if (chunk.length < BATCH_HEADER_BYTES)
        throw new MalformedInput(`file ends inside the batch at position ${position}`);
    }
    const batch = { header: readBatchHeader(chunk, position - chunkStart), position };
    lastBytes = batch.header.sizeInBytes;
    if (position + lastBytes > end) throw new MalformedInput(`batch at position ${position} is truncated`);
    if (visit(batch) === true) return batch;
  }
  return undefined;
}

/** Reads the batch header at `position`; undefined if it is malformed. */
export function* readHeaderAt(file: DiskFile, position: number): ReadSteps<BatchHeader | undefined> {
  return tryReadBatchHeader(yield* readBytes(file, position, BATCH_HEADER_BYTES));
}

/** Returns undefined if the steps hit malformed data. */
export function* unlessCorrupt<T>(steps: ReadSteps<T>): ReadSteps<T | undefined> {
  try {
    return yield* steps;
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
