import { ByteWriter, ByteReader } from '@milena/bytes';
import { readOptionalBytes } from '../jute/jute-reader';
import { writeBytes } from '../jute/jute-writer';

/** Length of a session password in bytes. */
export const PASSWORD_BYTES = 16;

/** The first packet of a connection, which opens or resumes a session. */
export interface ConnectRequest {
  readonly protocolVersion: number;
  /** Highest zxid that the client has seen from any server. */
  readonly lastZxidSeen: bigint;
  readonly timeoutMs: number;
  /** Id of the session to resume, or 0n for a new session. */
  readonly sessionId: bigint;
  readonly password: Buffer;
  /** Whether the client accepts a read-only server without a quorum. Undefined for clients that predate the flag. */
  readonly readOnly?: boolean;
}

/** The server's response to a ConnectRequest: session id, password and negotiated timeout. */
export interface ConnectResponse {
  readonly timeoutMs: number;
  readonly sessionId: bigint;
  readonly password: Uint8Array;
  /** Whether the server is read-only. Sent only if the request had the `readOnly` flag. */
  readonly readOnly?: boolean;
}

/** The ConnectResponse for an expired session. Clients recognize it by the timeout of 0. */
export const EXPIRED: ConnectResponse = { timeoutMs: 0, sessionId: 0n, password: new Uint8Array(PASSWORD_BYTES) };

/** Reads a ConnectRequest of 44 bytes or, with the read-only flag, 45. Throws MalformedInput. */
export function readConnectRequest(packet: Buffer): ConnectRequest {
  const reader = new ByteReader(packet);
  const request = {
    protocolVersion: reader.int32(),
    lastZxidSeen: reader.bigInt64(),
    timeoutMs: reader.int32(),
    sessionId: reader.bigInt64(),
    password: readOptionalBytes(reader) ?? Buffer.alloc(0),
  };
  return reader.remaining > 0 ? { ...request, readOnly: reader.boolean() } : request;
}

/** Encodes a ConnectResponse. */
export function encodeConnectResponse({ timeoutMs, sessionId, password, readOnly }: ConnectResponse): Buffer {
  const writer = new ByteWriter(40);
  writer.int32(0);
  writer.int32(timeoutMs);
  writer.bigInt64(sessionId);
  writeBytes(writer, password);
  if (readOnly !== undefined) writer.boolean(readOnly);
  return writer.finish();
}
