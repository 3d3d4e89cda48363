/** Bytes of known length that are read only when needed, such as records that are still in the log. */
export interface LazyBytes {
  readonly length: number;
  /**
   * Fills `target` with the available bytes from `position` on. Returns false if they need a `load` after all, because the
   * kernel may evict a page at any time. Throws if they no longer exist or cannot be read.
   */
  read(target: Buffer, position: number): boolean;
  /** How many bytes from `position` on `read` can provide without waiting for a disk. */
  availableBytes(position: number): number;
  /** Makes some bytes from `position` on available, off the event loop. Rejects if they cannot be read. */
  load(position: number): Promise<void>;
  /** Whether all bytes are in memory, so that `lend` may be called. */
  readonly isInMemory: boolean;
  /** Provides all bytes without a copy, instead of `read`. */
  lend(): LentBytes;
  /** The range of a file from which a socket may get these bytes, instead of by `read`. */
  readonly fileRange: FileRange | undefined;
}

/** For fewer bytes, the additional writes around a `FileRange` cost more than a copy. */
export const FILE_RANGE_BYTES_MIN = 256 * 1024;

/** Bytes that the operating system can pass from a file to a socket without a copy (`sendfile`). */
export interface FileRange {
  /**
   * Sends up to `length` bytes from `position` in the range to the descriptor of a socket, and never waits. Returns the byte
   * count, which is short if the socket is full, or undefined if these bytes must be read for now.
   */
  sendTo(socket: number, position: number, length: number): number | undefined;
}

/** Bytes in the memory of their owner, who leaves them unchanged until `release` is called, once. */
export interface LentBytes {
  readonly bytes: Buffer;
  release(): void;
}

/** Returns the bytes as a Buffer, reading them now if they are `LazyBytes`. All of them must be available. */
export function materializeBytes(bytes: Buffer | LazyBytes): Buffer {
  if (Buffer.isBuffer(bytes)) return bytes;
  const read = Buffer.allocUnsafe(bytes.length);
  if (!bytes.read(read, 0)) throw new Error('the bytes are not available');
  return read;
}

/** Returns the bytes as a Buffer, and loads those that are not available. Rejects if they cannot be read. */
export async function loadBytes(bytes: Buffer | LazyBytes): Promise<Buffer> {
  if (Buffer.isBuffer(bytes)) return bytes;
  const loaded = Buffer.allocUnsafe(bytes.length);
  for (let at = 0; at < loaded.length;) {
    const count = bytes.availableBytes(at);
    if (count > 0 && bytes.read(loaded.subarray(at, at + count), at)) at += count;
    else await bytes.load(at);
  }
  return loaded;
}
