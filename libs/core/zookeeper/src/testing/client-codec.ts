import { ByteReader, ByteWriter } from '@milena/bytes';
import { encodeConnectRequest, readConnectResponse } from '../client/connect-handshake';
import { readReplyHeader, readStat, readWatchEvent, type ReplyHeader } from '../client/reply-reader';
import { writeRequestBody, type ClientRequest } from '../client/request-writer';
import { readOptionalBytes, readText, readTexts } from '../jute/jute-reader';
import { writeText } from '../jute/jute-writer';
import { OPEN_ACL } from '../protocol/acl';
import { PASSWORD_BYTES, type ConnectRequest, type ConnectResponse } from '../protocol/handshake';
import { OPERATION_IDS, type Operation } from '../protocol/operation';
import type { TransactionStep, WatchableRead } from '../protocol/request';
import type { WatchEvent } from '../protocol/watch-event';
import type { ZnodeStat } from '../protocol/znode-stat';
import { errorOf } from '../protocol/zookeeper-error';

/** Client-side codec helpers for specs, which can combine any body with any operation. */

/** Writes the body of a request. */
export type WriteBody = (writer: ByteWriter) => void;

/** Encodes a ConnectRequest. Without `readOnly` it is 44 bytes long. */
export function connectPacket(options: Partial<ConnectRequest>): Buffer {
  const unset = { protocolVersion: 0, lastZxidSeen: 0n, timeoutMs: 6000, sessionId: 0n };
  return encodeConnectRequest({ ...unset, password: Buffer.alloc(PASSWORD_BYTES), ...options });
}

/** A parsed ConnectResponse, with the password as a Buffer. */
export type ParsedConnectResponse = ConnectResponse & { readonly password: Buffer };

/** Parses a ConnectResponse. */
export function parseConnectResponse(packet: Buffer): ParsedConnectResponse {
  const response = readConnectResponse(packet);
  return { ...response, password: Buffer.from(response.password) };
}

/** Encodes a request with a named operation or an arbitrary opcode. */
export function requestPacket(xid: number, operation: Operation | number, body?: WriteBody): Buffer {
  const writer = new ByteWriter();
  writer.int32(xid);
  writer.int32(typeof operation === 'number' ? operation : OPERATION_IDS[operation]);
  body?.(writer);
  return writer.finish();
}

const body =
  (request: ClientRequest): WriteBody =>
  (writer) =>
    writeRequestBody(writer, request);

/** Bodies of the requests specs send. */
export const bodyOf = {
  watchable: (path: string, watch = false) => body({ operation: 'getData', path, watch }),
  path: (path: string) => body({ operation: 'sync', path }),
  create: (path: string, flags = 0, { ttlMs, data = 'x' }: { ttlMs?: number; data?: string } = {}) => {
    const znode = { path, data: Buffer.from(data), acl: OPEN_ACL, flags };
    return body(ttlMs === undefined ? { operation: 'create', ...znode } : { operation: 'createTtl', ...znode, ttlMs });
  },
  data: (path: string, data: Buffer, version = -1) => body({ operation: 'setData', path, data, version }),
  version: (path: string, version: number) => body({ operation: 'delete', path, version }),
  acl: (path: string, permissions: number, scheme: string, id: string) =>
    body({ operation: 'setAcl', path, acl: [{ permissions, scheme, id }], version: -1 }),
  auth: (scheme: string, credentials: string) =>
    body({ operation: 'auth', scheme, credentials: Buffer.from(credentials) }),
  token:
    (token: string): WriteBody =>
    (writer) =>
      writeText(writer, token),
  addWatch:
    (path: string, mode: 'persistent' | 'persistentRecursive'): WriteBody =>
    (writer) => {
      writeText(writer, path);
      writer.int32(mode === 'persistent' ? 0 : 1);
    },
  setWatches: (relativeZxid: number, paths: { data?: string[]; exist?: string[]; child?: string[] }) => {
    const none = { data: [], exist: [], child: [], persistent: [], persistentRecursive: [] };
    return body({ operation: 'setWatches', relativeZxid: BigInt(relativeZxid), ...none, ...paths });
  },
  multi: (steps: readonly TransactionStep[]) => body({ operation: 'multi', steps }),
  reads: (reads: readonly WatchableRead[]) => body({ operation: 'multiRead', reads }),
} as const;

/** A packet from a server after the handshake. */
export type ServerPacket =
  | { readonly kind: 'event'; readonly event: WatchEvent }
  | (ReplyHeader & { readonly kind: 'reply'; readonly body: ByteReader });

/** Parses a server packet into a watch event or a reply. */
export function readServerPacket(packet: Buffer): ServerPacket {
  const reader = new ByteReader(packet);
  const header = readReplyHeader(reader);
  if (header.xid === -1) return { kind: 'event', event: readWatchEvent(reader) };
  return { kind: 'reply', ...header, body: reader };
}

/** Reads the body of a getData response. */
export function readData(reader: ByteReader): { readonly data: Buffer | undefined; readonly stat: ZnodeStat } {
  return { data: readOptionalBytes(reader), stat: readStat(reader) };
}

/** Reads the created path from a create response. */
export function readPath(reader: ByteReader): string {
  return readText(reader);
}

/** Reads the child names from a getChildren response. */
export function readChildren(reader: ByteReader): readonly string[] {
  return readTexts(reader);
}

/** Name of the error in a reply. */
export function errorName(error: number): string {
  return error === 0 ? 'no error' : errorOf(error);
}
