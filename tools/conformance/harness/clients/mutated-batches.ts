// Produces corrupt record batches with valid CRCs in every codec. Consumers must be able to read past whatever the
// broker accepts. Encodes the requests itself, because no client would send them.
import { gzipSync, zstdCompressSync } from 'node:zlib';
import crc32 from '@node-rs/crc32';
import lz4 from 'lz4-napi';
import snappy from 'snappy';
import { connectToBroker } from '../secured/connect-to-broker.ts';
import { seededRandom, type SeededRandom } from '../seeded-random.ts';
import { int16, int32 } from './big-endian.ts';

const codecs: ((records: Buffer) => Buffer)[] = [
  (records) => records,
  (records) => gzipSync(records),
  (records) => snappy.compressSync(records),
  (records) => lz4.compressFrameSync(records),
  (records) => zstdCompressSync(records),
];
const headerBytes = 61;

type Below = SeededRandom['below'];

/** One record of a few bytes; all its numbers are below 64, so that each varint is one byte of twice its value. */
function record(index: number, below: Below) {
  const value = Buffer.from(`value ${below(1000)}`);
  const key = below(2) === 0 ? Buffer.from([1]) : Buffer.from([2, 107]);
  const headers = below(3) === 0 ? Buffer.from([2, 2, 104, 2, 120]) : Buffer.from([0]);
  const body = Buffer.concat([Buffer.from([0, 0, index * 2]), key, Buffer.from([value.length * 2]), value, headers]);
  return Buffer.concat([Buffer.from([body.length * 2]), body]);
}

function corrupt(bytes: Buffer, below: Below, from = 0) {
  for (let times = below(3); times > 0 && bytes.length > from; times -= 1) {
    bytes[from + below(bytes.length - from)] = below(2) === 0 ? below(16) : below(256);
  }
}

/** A batch with up to two changes before and two after compression, its header among them. */
function mutatedBatch(below: Below) {
  const count = 1 + below(3);
  const codec = below(codecs.length);
  const plain = Buffer.concat(Array.from({ length: count }, (_, index) => record(index, below)));
  corrupt(plain, below);
  const header = Buffer.alloc(headerBytes);
  header.writeInt32BE(-1, 12);
  header.writeInt8(2, 16);
  header.writeInt16BE(codec, 21);
  header.writeInt32BE(count - 1, 23);
  header.writeBigInt64BE(BigInt(Date.now()), 27);
  header.writeBigInt64BE(BigInt(Date.now()), 35);
  header.fill(0xff, 43, 57);
  header.writeInt32BE(count, 57);
  const batch = Buffer.concat([header, codecs[codec]!(plain)]);
  if (below(2) === 0) corrupt(batch, below, below(4) === 0 ? 21 : headerBytes);
  batch.writeInt32BE(batch.length - 12, 8);
  batch.writeUInt32BE(crc32.crc32c(batch.subarray(21)), 17);
  return batch;
}

const string = (text: string) => Buffer.concat([int16(text.length), Buffer.from(text)]);

/** Produce, version 8, acks=all, to partition 0. */
function produceFrame(topic: string, batch: Buffer) {
  const body = [
    int16(-1),
    int16(-1),
    int32(10_000),
    int32(1),
    string(topic),
    int32(1),
    int32(0),
    int32(batch.length),
    batch,
  ];
  const frame = Buffer.concat([int16(0), int16(8), int32(1), string('mutated'), ...body]);
  return Buffer.concat([int32(frame.length), frame]);
}

/** Sends `batches` mutated batches in sequence. Returns the number accepted and the record count that they declare. */
export async function produceMutated({
  bootstrap,
  topic,
  batches,
  seed,
}: {
  bootstrap: string;
  topic: string;
  batches: number;
  seed: number;
}) {
  const socket = await connectToBroker(bootstrap);
  const { below } = seededRandom(seed);
  const accepted = { batches: 0, records: 0 };
  let received = Buffer.alloc(0);
  const responses: AsyncIterator<Buffer, undefined> = socket[Symbol.asyncIterator]();
  for (let sent = 0; sent < batches; sent += 1) {
    const batch = mutatedBatch(below);
    socket.write(produceFrame(topic, batch));
    while (received.length < 4 || received.length < 4 + received.readInt32BE(0)) {
      const { value, done } = await responses.next();
      if (done) throw new Error(`the connection was closed after batch ${batch.toString('hex')}`);
      received = Buffer.concat([received, value]);
    }
    const errorCode = received.readInt16BE(4 + 4 + 4 + 2 + topic.length + 4 + 4);
    received = received.subarray(4 + received.readInt32BE(0));
    if (errorCode !== 0) continue;
    accepted.batches += 1;
    accepted.records += batch.readInt32BE(57);
  }
  socket.destroy();
  return accepted;
}
