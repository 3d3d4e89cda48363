/**
 * Returns a buffer that is safe to retain for a long time. A view of less than half of its underlying allocation is
 * copied, because it would keep the entire allocation in memory.
 */
export function detachedBytes(bytes: Buffer): Buffer {
  if (2 * bytes.length >= bytes.buffer.byteLength) return bytes;
  // Not `Buffer.from`: it copies small buffers into a shared pool, which the copy would then keep alive.
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  bytes.copy(copy);
  return copy;
}
