import { Socket } from 'node:net';

/** Maximum bytes per socket read. */
export const READ_BYTES = 256 * 1024;

/** Receives bytes as they arrive. `chunk` is valid only during the call. `isFull` says that the read filled its buffer. */
export type OnBytes = (chunk: Buffer, isFull?: boolean) => void;

/** How a socket is read: into one reused buffer, or through its stream, which allocates a buffer per read. */
export type ReadPath = 'reused buffer' | 'stream';

interface ServerSocketInternals {
  _handle?: object | null;
  _server?: unknown;
}

/**
 * Makes a socket that was accepted with `pauseOnConnect` read into `buffer`. All sockets of a listener may share that
 * buffer, because the bytes are consumed during the read callback. `net.createServer` has no such option, but a client
 * socket has one (`onread`), so the accepted handle, which is private API, is moved into a new socket. If that is not
 * possible, the accepted socket is read through its stream. The returned socket is paused. `buffered` holds bytes that
 * the accepted socket had already read and that the returned socket will not deliver.
 *
 * Without TLS, `nextTarget` is called after each read. It returns the memory for the next one, which may be its final place.
 */
export function attachReader(
  accepted: Socket,
  buffer: Buffer,
  onBytes: OnBytes,
  nextTarget: () => Buffer,
): { readonly socket: Socket; readonly path: ReadPath; readonly buffered?: Buffer } {
  const internals = accepted as unknown as ServerSocketInternals;
  const handle = internals._handle;
  if (typeof handle !== 'object' || handle === null || !('useUserBuffer' in handle)) {
    return { socket: attachStream(accepted, onBytes), path: 'stream' };
  }
  if ('encrypted' in accepted) return attachDecrypted(accepted, handle as LendingHandle, buffer, onBytes);
  const buffered = accepted.readableLength > 0 ? (accepted.read(accepted.readableLength) as Buffer) : undefined;
  const socket = new Socket({
    handle,
    allowHalfOpen: true,
    pauseOnCreate: true,
    onread: {
      buffer: nextTarget,
      callback: (count: number, target: Buffer) => {
        onBytes(target.subarray(0, count), count === target.length);
        return true;
      },
    },
  } as unknown as ConstructorParameters<typeof Socket>[0]);
  // The server counts its connections through this link; without it, `server.close` would never complete.
  (socket as unknown as ServerSocketInternals)._server = internals._server;
  internals._server = null;
  internals._handle = null;
  return { socket, path: 'reused buffer', ...(buffered && { buffered }) };
}

/** Reads a socket through the public stream API, which allocates a buffer for each read. */
export function attachStream(accepted: Socket, onBytes: OnBytes): Socket {
  accepted.on('data', onBytes);
  accepted.pause();
  return accepted;
}

interface LendingHandle {
  useUserBuffer(buffer: Buffer): void;
}

/**
 * Makes a TLS socket read into `buffer`. Its handle cannot be moved, so this sets the fields that `onread` would set.
 */
function attachDecrypted(
  socket: Socket,
  handle: LendingHandle,
  buffer: Buffer,
  onBytes: OnBytes,
): ReturnType<typeof attachReader> {
  const symbols = Object.getOwnPropertySymbols(attachStream(socket, onBytes));
  const [into, callback] = ['kBuffer', 'kBufferCb'].map((name) => symbols.find((each) => each.description === name));
  if (into === undefined || callback === undefined) return { socket, path: 'stream' };
  const onRead = (count: number): boolean => {
    const chunk = buffer.subarray(0, count);
    // Node still decrypts bytes that it read before a pause. They are buffered in the stream.
    if (socket.isPaused() || socket.readableLength > 0) return socket.push(Buffer.from(chunk));
    onBytes(chunk);
    return true;
  };
  Object.assign(socket, { [into]: buffer, [callback]: onRead });
  handle.useUserBuffer(buffer);
  return { socket, path: 'reused buffer' };
}
