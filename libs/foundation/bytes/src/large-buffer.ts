/** Requests, batches and writes above this size are not copied as a whole, so that memory stays near their size. */
export const LARGE_BYTES = 16 * 1024 * 1024;

/** A buffer for a message of a declared size is at most this many times as large as the part that has arrived. */
const GROWTH = 8;

/** Memory that is freed when the last of its holders has called `freeBuffer`. */
class HeldMemory extends ArrayBuffer {
  holders = 1;
}

/**
 * Allocates memory that others may keep with `holdBuffer`. The caller is its first holder. It must not reuse the memory, or
 * change bytes that it has passed on.
 */
export function allocateHoldable(size: number): Buffer {
  return Buffer.from(new HeldMemory(size));
}

/**
 * Keeps `bytes` valid until the caller passes the result to `freeBuffer`. Returns undefined if they are not in memory from
 * `allocateHoldable`, and so must be copied.
 */
export function holdBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer | undefined {
  if (!(buffer instanceof HeldMemory)) return undefined;
  buffer.holders += 1;
  return Buffer.from(buffer, byteOffset, length);
}

/**
 * Frees the memory of a buffer now, and so empties all its views, unless it has another holder. The garbage collector sees only
 * a small object and may take minutes. The buffer must not be a slice of Node's pool. Does nothing on Node 20.
 */
export function freeBuffer({ buffer }: Buffer): void {
  if (buffer instanceof HeldMemory && (buffer.holders -= 1) > 0) return;
  if ('transfer' in buffer && typeof buffer.transfer === 'function') buffer.transfer(0);
}

/**
 * Returns the size of the buffer for a message of which `received` bytes have arrived. Its declared `size` is not trusted
 * until an eighth has arrived, which is thus all that the last growth copies.
 */
export function capacityFor({ received, size }: { readonly received: number; readonly size: number }): number {
  return received * GROWTH >= size ? size : Math.min(received * GROWTH, Math.ceil(size / GROWTH));
}
