import type { Readable, Writable } from 'node:stream';
import { isAnyArrayBuffer } from 'node:util/types';

/** Version of docs/reference/control-protocol.md. It changes only if an existing client would break. */
export const PROTOCOL_VERSION = 1;

/** The first line that the server sends. */
export interface Greeting {
  readonly protocol: number;
  /** Version of Milena. */
  readonly version: string;
}

/** A control request from a test to the server: a method of one of its clusters, or `start` to create a cluster. */
export interface Call {
  readonly id: number;
  readonly cluster?: number;
  readonly method: string;
  readonly params?: object | undefined;
}

/** The response to a control request: a result or an error message. `id` is null if the request had no valid one. */
export interface Reply {
  readonly id: number | null;
  readonly result?: unknown;
  readonly error?: string;
}

/** The server's control port. A connection must send the token first, because any local user can reach the port. */
export interface ServerAddress {
  readonly port: number;
  readonly token: string;
}

/** The part of the result of `start` that has librdkafka's properties: those of the default client, and of each user. */
export interface ClientConfigs {
  readonly clientConfig: Readonly<Record<string, string>>;
  readonly userConfigs: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

/** The address of the server's control port, and the default for the brokers. */
export const HOST = '127.0.0.1';

function withBytes(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  // Avoid instanceof: test runners have their own copies of the global classes.
  const original = this[key];
  if (isAnyArrayBuffer(original)) return { $bytes: Buffer.from(original).toString('base64') };
  if (!ArrayBuffer.isView(original)) return value;
  return { $bytes: Buffer.from(original.buffer, original.byteOffset, original.byteLength).toString('base64') };
}

function toBytes(_key: string, value: { readonly $bytes?: unknown } | null): unknown {
  if (typeof value?.$bytes !== 'string') return value;
  // Buffer.from skips the characters that it does not know, and stops at the first padding.
  const bytes = Buffer.from(value.$bytes, 'base64');
  if (bytes.length !== Buffer.byteLength(value.$bytes, 'base64')) throw new Error('$bytes must be base64');
  return bytes;
}

/** Sends a message as one line of JSON, with binary values encoded as base64. */
export function sendLine(output: Writable, message: Greeting | Call | Reply): void {
  // JSON.stringify does not escape U+2028 and U+2029, but Node 24's readline treats them as line breaks.
  const line = JSON.stringify(message, withBytes).replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
  output.write(`${line}\n`);
}

/** Parses a line that was written as by `sendLine`. Throws if it is not JSON, or has invalid base64. */
export const parseLine = (line: string): unknown => JSON.parse(line, toBytes);

/** Calls `take` for each complete line. Only a line feed ends a line, unlike in readline. */
export function readLines(input: Readable, take: (line: string) => void): void {
  let incomplete = '';
  input.setEncoding('utf8').on('data', (chunk: string) => {
    const [first = '', ...others] = chunk.split('\n');
    const lines = [incomplete + first, ...others];
    incomplete = lines.pop() ?? '';
    for (const line of lines) take(line);
  });
  input.resume();
}
