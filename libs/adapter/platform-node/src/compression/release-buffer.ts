import { freeBuffer } from '@milena/bytes';

/**
 * Frees a buffer that a decoder has allocated. The next frame then reuses its memory, whereas waiting for the
 * garbage collector means page faults that cost more than the decompression.
 */
export function releaseBuffer(bytes: Buffer): void {
  if (bytes.length === 0 || bytes.length !== bytes.buffer.byteLength) return;
  try {
    freeBuffer(bytes);
  } catch {
    // The buffer is not detachable, so the garbage collector frees it.
  }
}
