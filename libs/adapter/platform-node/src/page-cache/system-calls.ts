import { createRequire } from 'node:module';
import type Koffi from 'koffi';

/** The number of `cachestat` on x64 and arm64. glibc has no function for it. */
export const CACHESTAT = 451;
const RWF_NOWAIT = 8;
const F_SETFL = 4;
const O_NOATIME = 0o1_000_000;

/** The calls of Linux that Node.js lacks. Each returns -1 for an error. */
export interface SystemCalls {
  readonly pageBytes: number;
  /** Counts the cached pages of a range, which must not be empty. */
  cachedPages(file: number, position: number, length: number): number;
  readWithoutWaiting(file: number, target: Buffer, position: number): number;
  sendfile(socket: number, file: number, position: number, length: number): number;
  /** Stops reads through this descriptor from updating the access time. Only the owner of the file may do so. */
  keepAccessTime(file: number): number;
  /** The number of the last call's error. */
  errno(): number;
}

/**
 * Binds the calls, or throws. All are synchronous: in a thread, a call could find that its descriptors were closed, and now
 * stand for other files.
 */
export function loadSystemCalls(): SystemCalls {
  const koffi = createRequire(__filename)('koffi') as typeof Koffi;
  const libc = koffi.load('libc.so.6');
  const bind = (name: string, result: string, parameters: (string | ReturnType<typeof koffi.struct>)[]) =>
    libc.func(name, result, parameters) as (...values: unknown[]) => number;
  const iovec = koffi.struct({ base: 'void *', length: 'size_t' });
  const syscall = bind('syscall', 'long', ['long', 'long', 'void *', 'void *', 'long']);
  const preadv2 = bind('preadv2', 'long', ['int', koffi.pointer(iovec), 'int', 'int64_t', 'int']);
  const sendfile = bind('sendfile', 'long', ['int', 'int', 'void *', 'size_t']);
  const fcntl = bind('fcntl', 'int', ['int', 'int', 'long']);
  // The 64-bit fields of `cachestat_range` and `cachestat`, as little-endian halves.
  const range = new Uint32Array(4);
  const counts = new Uint32Array(10);
  const setRange = (position: number, length: number): void => {
    range[0] = position;
    range[1] = position / 2 ** 32;
    range[2] = length;
    range[3] = length / 2 ** 32;
  };
  return {
    pageBytes: bind('getpagesize', 'int', [])(),
    cachedPages(file, position, length) {
      setRange(position, length);
      return syscall(CACHESTAT, file, range, counts, 0) < 0 ? -1 : (counts[0] ?? 0);
    },
    readWithoutWaiting: (file, base, position) => preadv2(file, { base, length: base.length }, 1, position, RWF_NOWAIT),
    sendfile(socket, file, position, length) {
      setRange(position, length);
      return sendfile(socket, file, range, length);
    },
    keepAccessTime: (file) => fcntl(file, F_SETFL, O_NOATIME),
    errno: () => koffi.errno(),
  };
}
