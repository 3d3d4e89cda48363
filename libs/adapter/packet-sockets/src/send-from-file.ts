import type { Socket } from 'node:net';
import { FILE_RANGE_BYTES_MIN, type LazyBytes } from '@milena/bytes';

/** The bytes that one call sends from a file. More would exceed a time slice. */
const CALL_BYTES_MAX = 2 * 1024 * 1024;

/** Node has no event for a socket that can take bytes again. The callback of a write of this size stands for one. */
export const PROBE_BYTES = 4096;

interface SocketInternals {
  readonly _handle?: { readonly fd?: number } | null;
}

/** What `sendFromFile` has sent. After `isSocketFull`, the caller writes up to `PROBE_BYTES` and waits for that write. */
export interface SentFromFile {
  readonly bytes: number;
  /** Also true if the socket has failed or the file has ended, which that write and its read then report. */
  readonly isSocketFull: boolean;
}

/** Whether the operating system can write to a socket by itself, which TLS rules out. */
export function takesFileRanges(socket: Socket): boolean {
  return !('encrypted' in socket);
}

/** Whether `sendFromFile` may send some of `part`, which then must not share a write with the bytes before it. */
export function maySendFromFile(socket: Socket, part: LazyBytes): boolean {
  return descriptorFor(socket, part) !== undefined;
}

/** Offers a socket the bytes of `part` from `position` on with `sendfile`. Returns undefined if the next ones must be read. */
export function sendFromFile(socket: Socket, part: LazyBytes, position: number): SentFromFile | undefined {
  // The call would overtake bytes that Node has queued.
  const descriptor = socket.writableLength > 0 ? undefined : descriptorFor(socket, part);
  if (descriptor === undefined) return undefined;
  const length = Math.min(part.length - position, CALL_BYTES_MAX);
  const bytes = part.fileRange?.sendTo(descriptor, position, length);
  return bytes === undefined ? undefined : { bytes, isSocketFull: bytes < length };
}

/** The descriptor is valid only until the caller returns to the event loop, because the operating system reuses it. */
function descriptorFor(socket: Socket, part: LazyBytes): number | undefined {
  if (part.length < FILE_RANGE_BYTES_MIN || !takesFileRanges(socket) || socket.destroyed) return undefined;
  const descriptor = (socket as SocketInternals)._handle?.fd;
  return descriptor === undefined || descriptor < 0 || part.fileRange === undefined ? undefined : descriptor;
}
