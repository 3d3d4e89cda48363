/**
 * Frees a buffer that a decoder has allocated. The next frame then reuses its memory, whereas waiting for the
 * garbage collector means page faults that cost more than the decompression.
 */
export function releaseBuffer({ buffer, length }: Buffer): void {
  if (length === 0 || length !== buffer.byteLength) return;
  try {
    (buffer as ArrayBuffer & { transfer(length: number): ArrayBuffer }).transfer(0);
  } catch {
    // The buffer is not detachable, so the garbage collector frees it.
  }
}
