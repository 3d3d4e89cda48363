// Produces decompression bombs of 512 MiB, and prints the number of rejected batches on SIGTERM.
// decompression-bombs.ts <credentials as JSON> <pause after each rejection in ms> [reconnect]
// With `reconnect`, each batch uses a new connection.
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import kafkajs from 'kafkajs';
import { kafkajsClient } from '../../conformance/harness/secured/kafka-clients.ts';
import type { HostileLogin } from './attacks.ts';

const { CompressionCodecs, CompressionTypes, Partitioners } = kafkajs;
const login: HostileLogin = JSON.parse(process.argv[2]!);
const apartMs = Number(process.argv[3]);
const reconnect = process.argv[4];
const bomb = Buffer.concat(Array<Buffer>(512).fill(gzipSync(Buffer.alloc(1 << 20))));
CompressionCodecs[CompressionTypes.GZIP] = () => ({ compress: async () => bomb });
const batch = { topic: login.topic, compression: CompressionTypes.GZIP, messages: [{ value: '' }] };

let count = 0;
process.on('SIGTERM', () => process.stdout.write(`${count}`, () => process.exit()));
for (;;) {
  const producer = kafkajsClient(login).producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  do {
    await producer.send(batch).catch(({ type }: { type?: string }) => (count += type === 'INVALID_RECORD' ? 1 : 0));
    await delay(apartMs);
  } while (reconnect === undefined);
  await producer.disconnect();
}
