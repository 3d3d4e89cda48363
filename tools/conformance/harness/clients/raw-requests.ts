// Requests of the Kafka protocol written by hand, for cases about the connection and not about a client.
import { int32 } from './big-endian.ts';
const text = (value: string) => {
  const bytes = Buffer.from(value);
  const length = Buffer.alloc(2);
  length.writeInt16BE(bytes.length);
  return Buffer.concat([length, bytes]);
};
const framed = (body: Buffer) => Buffer.concat([int32(body.length), body]);

function header(apiKey: number, version: number, correlationId: number) {
  const bytes = Buffer.alloc(8);
  bytes.writeInt16BE(apiKey, 0);
  bytes.writeInt16BE(version, 2);
  bytes.writeInt32BE(correlationId, 4);
  return Buffer.concat([bytes, text('raw')]);
}

/** Fetch v4 of partition 0 from its beginning, which waits `maxWaitMs` for a first byte. */
export function fetchRequest(correlationId: number, topic: string, maxWaitMs: number) {
  const limits = Buffer.concat([int32(-1), int32(maxWaitMs), int32(1), int32(1 << 20), Buffer.from([0])]);
  const partition = Buffer.concat([int32(1), int32(0), Buffer.alloc(8), int32(1 << 20)]);
  return framed(Buffer.concat([header(1, 4, correlationId), limits, int32(1), text(topic), partition]));
}

/** Metadata v1 about no topic. */
export const metadataRequest = (correlationId: number) =>
  framed(Buffer.concat([header(3, 1, correlationId), int32(0)]));

/** SaslHandshake v1. */
export const saslHandshakeRequest = (mechanism: string) => framed(Buffer.concat([header(17, 1, 0), text(mechanism)]));

/** SaslAuthenticate v0. */
export const saslAuthenticateRequest = (message: string) =>
  framed(Buffer.concat([header(36, 0, 0), framed(Buffer.from(message))]));

/** Correlation IDs of the complete responses in `bytes`. */
export function responseIds(bytes: Buffer) {
  const ids = [];
  for (let at = 0; at + 8 <= bytes.length && at + 4 + bytes.readInt32BE(at) <= bytes.length;) {
    ids.push(bytes.readInt32BE(at + 4));
    at += 4 + bytes.readInt32BE(at);
  }
  return ids;
}

/** Fetch v11 of partitions 0 to `partitions` - 1 from offset 0, for a response of at most `bytes`. */
export function largeFetchRequest(correlationId: number, topic: string, partitions: number, bytes: number) {
  const limits = Buffer.concat([int32(-1), int32(0), int32(1), int32(bytes), Buffer.from([0]), int32(0), int32(-1)]);
  const wanted = Array.from({ length: partitions }, (_, partition) =>
    Buffer.concat([int32(partition), int32(-1), Buffer.alloc(8), Buffer.alloc(8, 0xff), int32(bytes)]),
  );
  const topics = Buffer.concat([int32(1), text(topic), int32(partitions), ...wanted]);
  return framed(Buffer.concat([header(1, 11, correlationId), limits, topics, int32(0), text('')]));
}
