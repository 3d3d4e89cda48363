// A user whose batches hold half a GiB:  bomber.mjs <its login, as JSON> <ms after each refusal> [anew]
// With `anew` each bomb comes by a new connection. At SIGTERM it says how many were refused.
import { setTimeout as delay } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import kafkajs from 'kafkajs';
import { kafkajsClient } from '../../conformance/harness/secured/kafka-clients.mjs';

const { CompressionCodecs, CompressionTypes, Partitioners } = kafkajs;
const [login, apartMs, anew] = [JSON.parse(process.argv[2]), Number(process.argv[3]), process.argv[4]];
const bomb = Buffer.concat(Array(512).fill(gzipSync(Buffer.alloc(1 << 20))));
CompressionCodecs[CompressionTypes.GZIP] = () => ({ compress: async () => bomb });
const batch = { topic: login.topic, compression: CompressionTypes.GZIP, messages: [{ value: '' }] };

let count = 0;
process.on('SIGTERM', () => process.stdout.write(`${count}`, () => process.exit()));
for (;;) {
  const producer = kafkajsClient(login).producer({ createPartitioner: Partitioners.DefaultPartitioner });
  await producer.connect();
  do {
    await producer.send(batch).catch(({ type }) => (count += type === 'INVALID_RECORD' ? 1 : 0));
    await delay(apartMs);
  } while (anew === undefined);
  await producer.disconnect();
}
