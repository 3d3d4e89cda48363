// Milliseconds from `startKafka` until a group of kafkajs has read the first record, and MB that the process has grown by. With an
// address: the same without the start.
import { shareServer, startKafka } from 'milena-kafka';
import { consumerOf, producerOf } from './clients.mjs';

const [, , how] = process.argv;
const never = { after() {} };
if (how === 'shared') await shareServer().then(() => startKafka());
const [began, bytes] = [performance.now(), process.memoryUsage.rss()];
const kafka = how.includes(':') ? { brokers: [how] } : await startKafka({ topics: ['orders'] });
const readyMs = performance.now() - began;
await (await producerOf(never, kafka)).write('a');
await new Promise((work) => void consumerOf(never, kafka, { work }));
console.log(JSON.stringify({ readyMs, ms: performance.now() - began, mb: (process.memoryUsage.rss() - bytes) / 1e6 }));
setTimeout(process.exit, 500); // as long as a short test lasts: compiled code is kept by then
