import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { isAnyArrayBuffer } from 'node:util/types';

/** A control request from a test to the server: a method of one of its clusters, or `start` to create a cluster. */
export interface Call {
  readonly id: number;
  readonly cluster: number;
  readonly method: string;
  readonly args: readonly unknown[];
}

/** The result of a control call: a value or an error message. */
export interface Reply {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

/** The server's control port. A connection must send the token first, because any local user can reach the port. */
export interface ServerAddress {
  readonly port: number;
  readonly token: string;
}

/** The only address that the server and its brokers listen on. */
export const HOST = '127.0.0.1';

function withBytes(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  // Avoid instanceof: test runners have their own copies of the global classes.
  const original = this[key];
  if (isAnyArrayBuffer(original)) return { $bytes: Buffer.from(original).toString('base64') };
  if (!ArrayBuffer.isView(original)) return value;
  return { $bytes: Buffer.from(original.buffer, original.byteOffset, original.byteLength).toString('base64') };
}

function toBytes(_key: string, value: { readonly $bytes?: unknown } | null): unknown {
  return typeof value?.$bytes === 'string' ? Buffer.from(value.$bytes, 'base64') : value;
}

/** Sends a message as one line of JSON, with binary values encoded as base64. */
export function sendLine(socket: Socket, message: Call | Reply): void {
  // JSON.stringify does not escape U+2028 and U+2029, but Node 24's readline treats them as line breaks.
  const line = JSON.stringify(message, withBytes).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
  socket.write(`${line}\n`);
}

/** Calls `take` for each message sent with `sendLine`. */
export function readLines<Line extends Call | Reply>(socket: Socket, take: (line: Line) => void): void {
  createInterface({ input: socket })
    .on('line', (line) => {
      try {
        take(JSON.parse(line, toBytes) as Line);
      } catch {
        // A partial line, from a process that was killed.
        socket.destroy();
      }
    })
    .on('error', () => socket.destroy());
}
