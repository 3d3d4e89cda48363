import { MalformedInput } from '@milena/bytes';
import { readBatchHeader, type BatchHeader } from './batch-header';

/** One batch inside a larger buffer: its header and a view (no copy) of exactly its bytes. */
export interface BatchView {
  readonly header: BatchHeader;
  readonly bytes: Buffer;
}

/**
 * Iterates over a buffer of complete batches. Throws MalformedInput at the first truncated or invalid batch. Does not
 * verify CRCs.
 */
export function* batchesOf(buffer: Buffer): Generator<BatchView, void, undefined> {
  for (let position = 0; position < buffer.length;) {
    const header = readBatchHeader(buffer, position);
    const end = position + header.sizeInBytes;
    if (end > buffer.length) {
      throw new MalformedInput(`batch at position ${position} is truncated: it declares ${header.sizeInBytes} bytes`);
    }
    yield { header, bytes: buffer.subarray(position, end) };
    position = end;
  }
}
