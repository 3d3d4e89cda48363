import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { isAnyArrayBuffer } from 'node:util/types';

/** What a test asks of the server: a method of one of its clusters, or `start`, for a new one. */
export interface Call {
  readonly id: number;
  readonly cluster: number;
  readonly method: string;
  readonly args: readonly unknown[];
}

/** What came of a call. */
export interface Reply {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

/** Where a server takes calls. A connection begins with the token: every user of the machine can reach the port. */
export interface ServerAddress {
  readonly port: number;
  readonly token: string;
}

/** The only address that anything listens on. */
export const HOST = '127.0.0.1';

function withBytes(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  // Not instanceof: a test runner has classes of its own.
  const original = this[key];
  if (isAnyArrayBuffer(original)) return { $bytes: Buffer.from(original).toString('base64') };
  if (!ArrayBuffer.isView(original)) return value;
  return { $bytes: Buffer.from(original.buffer, original.byteOffset, original.byteLength).toString('base64') };
}

function toBytes(_key: string, value: { readonly $bytes?: unknown } | null): unknown {
  return typeof value?.$bytes === 'string' ? Buffer.from(value.$bytes, 'base64') : value;
}

/** Sends a line of JSON that may have bytes in it. */
export function sendLine(socket: Socket, message: Call | Reply): void {
  // JSON leaves two characters as they are at which the readline of Node 24 ends a line.
  const line = JSON.stringify(message, withBytes).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
  socket.write(`${line}\n`);
}

/** Reads what `sendLine` has sent. */
export function readLines<Line extends Call | Reply>(socket: Socket, take: (line: Line) => void): void {
  createInterface({ input: socket })
    .on('line', (line) => {
      try {
        take(JSON.parse(line, toBytes) as Line);
      } catch {
        // Half a line, of a process that was killed.
        socket.destroy();
      }
    })
    .on('error', () => socket.destroy());
}
