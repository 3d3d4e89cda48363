import { ByteReader, ByteWriter } from '@milena/bytes';
import { readOptionalBytes } from '../jute/jute-reader';
import { writeBytes } from '../jute/jute-writer';
import type { ConnectRequest, ConnectResponse } from '../protocol/handshake';

/** Encodes a ConnectRequest, the first packet of a connection. Without `readOnly` it is 44 bytes long. */
export function encodeConnectRequest(request: ConnectRequest): Buffer {
  const writer = new ByteWriter(48);
  writer.int32(request.protocolVersion);
  writer.bigInt64(request.lastZxidSeen);
  writer.int32(request.timeoutMs);
  writer.bigInt64(request.sessionId);
  writeBytes(writer, request.password);
  if (request.readOnly !== undefined) writer.boolean(request.readOnly);
  return writer.finish();
}

/** Parses a ConnectResponse. A timeout of 0 or less means that the session has expired. Throws MalformedInput. */
export function readConnectResponse(packet: Buffer): ConnectResponse {
  const reader = new ByteReader(packet);
  reader.int32();
  const response = {
    timeoutMs: reader.int32(),
    sessionId: reader.bigInt64(),
    password: Buffer.from(readOptionalBytes(reader) ?? []),
  };
  return reader.remaining > 0 ? { ...response, readOnly: reader.boolean() } : response;
}
