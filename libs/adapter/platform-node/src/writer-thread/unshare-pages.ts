import { closeSync, constants, openSync, readSync, writeSync } from 'node:fs';

declare const WebAssembly: { Memory: new (pages: { initial: number }) => { readonly buffer: ArrayBuffer } };

const BLOCK_BYTES = 4096;

/**
 * Prepares the truncation of a file whose pages sockets may still refer to. The kernel drops the pages after `size`, which
 * leaves them intact, but zeroes the rest of the one that contains it: up to 2 MiB that a client would get as records. A
 * direct write of the same bytes takes that page out of the cache. Blocks, and so is for the writer thread.
 */
export function unsharePages(descriptor: number, size: number): void {
  const position = size - (size % BLOCK_BYTES);
  let direct: number | undefined;
  try {
    // Direct I/O needs aligned memory, which only WebAssembly provides.
    const block = new Uint8Array(new WebAssembly.Memory({ initial: 1 }).buffer, 0, BLOCK_BYTES);
    direct = openSync(`/proc/self/fd/${descriptor}`, constants.O_RDWR | constants.O_DIRECT);
    if (readSync(direct, block, 0, BLOCK_BYTES, position) > size - position)
      writeSync(direct, block, 0, BLOCK_BYTES, position);
  } catch (error) {
    // The truncation may be what frees space, and needs no direct I/O. An error of the disk must not be lost.
    if ((error as NodeJS.ErrnoException).code === 'EIO') throw error;
  } finally {
    if (direct !== undefined) closeSync(direct);
  }
}
