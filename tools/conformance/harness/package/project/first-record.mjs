// Measures the ms from `startKafka` until a kafkajs group has consumed the first record, and the process's growth in
// MB. Given an address, measures against that broker without starting one.
import { shareServer, startKafka } from 'milena-kafka';
import { consumerOf, producerOf } from './clients.mjs';

const [, , how] = process.argv;
const never = { after() {} };
if (how === 'shared') await shareServer().then(() => startKafka());
const began = performance.now();
const bytes = process.memoryUsage.rss();
const kafka = how.includes(':') ? { brokers: [how] } : await startKafka({ topics: ['orders'] });
const readyMs = performance.now() - began;
await (await producerOf(never, kafka)).write('a');
await new Promise((work) => void consumerOf(never, kafka, { work }));
console.log(JSON.stringify({ readyMs, ms: performance.now() - began, mb: (process.memoryUsage.rss() - bytes) / 1e6 }));
setTimeout(process.exit, 500); // the length of a short test; the compile cache is written by then
