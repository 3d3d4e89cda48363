// Reads a topic of one partition from the beginning by kafkajs, unmodified, and prints every offset once it has `count`.
//   node kafkajs-reader.ts <bootstrap> <topic> <count>
import { promisify } from 'node:util';
import { zstdCompress, zstdDecompress } from 'node:zlib';
import kafkajs from 'kafkajs';
import lz4 from 'lz4-napi';
import snappy from 'snappy';
import { kafkajsSecurity } from '../secured/client-security.ts';

const { CompressionCodecs, CompressionTypes, Kafka, logLevel } = kafkajs;
// kafkajs has only gzip built in.
const codec = (compress: Transform, decompress: Transform) => () => ({
  compress: ({ buffer }: { buffer: Buffer }) => compress(buffer),
  decompress,
});
CompressionCodecs[CompressionTypes.Snappy] = codec(snappy.compress, (bytes) => snappy.uncompress(bytes));
CompressionCodecs[CompressionTypes.LZ4] = codec(lz4.compressFrame, (bytes) => lz4.decompressFrame(bytes));
CompressionCodecs[CompressionTypes.ZSTD] = codec(promisify(zstdCompress), promisify(zstdDecompress));

type Transform = (bytes: Buffer) => Promise<Buffer | string>;

const [bootstrap = '', topic = '', count] = process.argv.slice(2);
const kafka = new Kafka({
  ...kafkajsSecurity(),
  clientId: 'reader',
  brokers: bootstrap.split(','),
  logLevel: logLevel.NOTHING,
});
const consumer = kafka.consumer({ groupId: `reader-${process.pid}` });
const offsets: string[] = [];
await consumer.connect();
await consumer.subscribe({ topics: [topic], fromBeginning: true });
consumer.on(consumer.events.CRASH, ({ payload }) => {
  if (payload.restart) return;
  console.error(payload.error);
  process.exit(1);
});
await consumer.run({
  eachMessage: async ({ message }) => {
    offsets.push(message.offset);
    if (offsets.length === Number(count)) process.stdout.write(`${offsets.join('\n')}\n`, () => process.exit(0));
  },
});
