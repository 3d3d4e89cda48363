/**
 * Frees the memory of a buffer now, and so empties all its views. The garbage collector sees only a small object and may take
 * minutes. The buffer must not be a slice of Node's pool. Does nothing on Node 20.
 */
export function freeBuffer({ buffer }: Buffer): void {
  if ('transfer' in buffer && typeof buffer.transfer === 'function') buffer.transfer(0);
}
