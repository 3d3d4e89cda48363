// Builds v2 record batches byte by byte, including invalid ones: every header field can be overridden.
import { crc32c } from '@node-rs/crc32';

export interface BatchRecord {
  key?: string | Buffer | null;
  value?: string | Buffer | null;
  timestampDelta?: number;
  headers?: [name: string, content: string | Buffer | null][];
}

export interface BatchHeader {
  baseOffset?: number;
  partitionLeaderEpoch?: number;
  magic?: number;
  crc?: number;
  attributes?: number;
  lastOffsetDelta?: number;
  firstTimestamp?: number;
  maxTimestamp?: number;
  producerId?: number | bigint;
  producerEpoch?: number;
  baseSequence?: number;
  count?: number;
  compress?: (records: Buffer) => Buffer;
}

/** A signed number as a zigzag varint, of up to 64 bits. */
function varint(number: number) {
  const bytes = [];
  let rest = number < 0 ? -2n * BigInt(number) - 1n : 2n * BigInt(number);
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Buffer.from([...bytes, Number(rest)]);
}

const withLength = (bytes: string | Buffer | null) =>
  bytes === null ? varint(-1) : Buffer.concat([varint(Buffer.byteLength(bytes)), Buffer.from(bytes)]);

function record({ key = null, value = null, timestampDelta = 0, headers = [] }: BatchRecord, offsetDelta: number) {
  const headerBytes = headers.flatMap(([name, content]) => [withLength(name), withLength(content)]);
  const content = [varint(timestampDelta), varint(offsetDelta), withLength(key), withLength(value)];
  return withLength(Buffer.concat([Buffer.from([0]), ...content, varint(headers.length), ...headerBytes]));
}

/**
 * A batch of `records`: values, or `{ key, value, timestampDelta, headers }`. Header fields are derived from them
 * unless `header` overrides them; `header.compress` transforms the encoded records.
 */
export function recordBatch(records: readonly (string | BatchRecord)[], header: BatchHeader = {}) {
  const normalized = records.map((each): BatchRecord => (typeof each === 'string' ? { value: each } : each));
  const { firstTimestamp = Date.now(), compress = (bytes: Buffer) => bytes } = header;
  const deltas = normalized.map(({ timestampDelta = 0 }) => timestampDelta);
  const says = {
    baseOffset: 0,
    partitionLeaderEpoch: -1,
    magic: 2,
    attributes: 0,
    lastOffsetDelta: records.length - 1,
    maxTimestamp: firstTimestamp + Math.max(0, ...deltas),
    producerId: -1,
    producerEpoch: -1,
    baseSequence: -1,
    count: records.length,
    ...header,
  };
  const checked = Buffer.alloc(40);
  checked.writeInt16BE(says.attributes, 0);
  checked.writeInt32BE(says.lastOffsetDelta, 2);
  checked.writeBigInt64BE(BigInt(firstTimestamp), 6);
  checked.writeBigInt64BE(BigInt(says.maxTimestamp), 14);
  checked.writeBigInt64BE(BigInt(says.producerId), 22);
  checked.writeInt16BE(says.producerEpoch, 30);
  checked.writeInt32BE(says.baseSequence, 32);
  checked.writeInt32BE(says.count, 36);
  const body = Buffer.concat([checked, compress(Buffer.concat(normalized.map(record)))]);
  const start = Buffer.alloc(21);
  start.writeBigInt64BE(BigInt(says.baseOffset), 0);
  start.writeInt32BE(body.length + 9, 8);
  start.writeInt32BE(says.partitionLeaderEpoch, 12);
  start.writeInt8(says.magic, 16);
  start.writeUInt32BE(header.crc ?? crc32c(body), 17);
  return Buffer.concat([start, body]);
}
