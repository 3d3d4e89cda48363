import type { Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import kafkajs from 'kafkajs';
import type { Producer } from 'kafkajs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic } from '../harness/cluster.ts';
import { PLAINTEXT_KINDS } from '../harness/cluster-kinds.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { openConnections, stopReading, stopWriting } from '../harness/clients/stalled-clients.ts';
import { footprint } from '../harness/footprint.ts';
import { expect, spread, until } from '../harness/process.ts';
import { clientCredentials, kafkajsSecurity } from '../harness/secured/client-security.ts';

export const title =
  '300 consumers that stop reading and 300 unfinished requests take little memory and do not block a producer';
export const needs = ['kcat'];
export const tier = 'full';
export const timeoutMs = 180_000;
export const clusterKinds = [...PLAINTEXT_KINDS, 'secured'];

const topic = 'large';
const partitions = 6;
const clients = 300;
const responseBytes = 50 * 1024 * 1024;
const announced = 100 * 1024 * 1024;
const stalledForMs = 20_000;
const aboveIdleMib = 300;
/** A broker that served the producer only after the stalled clients had gone would take 20 s. */
const produceWithinMs = 3_000;
/** The buffers are garbage after a few seconds, but an idle broker can take half a minute to collect them. */
const backWithinMs = 60_000;
/** Memory growth allowed after the stalled clients have gone, because a process never shrinks back completely. */
const leftMib = 150;
/** Node's TLS buffers, on average for both kinds of client. After they are freed, malloc retains much of their memory. */
const tlsMibPerConnection = 0.5;

/** 64 MB in lines of 64 KB. */
function fill(stdin: Writable) {
  const line = `${'x'.repeat(64_000)}\n`;
  for (let index = 0; index < 1_000; index += 1) stdin.write(line);
  stdin.end();
}

/** Produces records one at a time for `durationMs`, and returns the latency of each in ms. */
async function produceFor(producer: Producer, durationMs: number) {
  const took = [];
  for (const end = performance.now() + durationMs; performance.now() < end; await delay(20)) {
    const began = performance.now();
    await producer.send({ topic, acks: -1, messages: [{ value: 'alive' }] });
    took.push(performance.now() - began);
  }
  return took;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1 });
  const { bootstrap } = cluster;
  const retry = { retries: 10 };
  const kafka = new kafkajs.Kafka({
    brokers: bootstrap.split(','),
    retry,
    logLevel: kafkajs.logLevel.NOTHING,
    ...kafkajsSecurity(),
  });
  const producer = kafka.producer();
  const stalled: Socket[] = [];
  const tlsMib = clientCredentials() === undefined ? 0 : 2 * clients * tlsMibPerConnection;
  try {
    await createTopic(bootstrap, topic, { partitions });
    await produceLines(bootstrap, topic, fill, { batchRecords: 10 });
    await producer.connect();
    const idleTook = await produceFor(producer, 3_000);
    const memory = () => footprint(cluster.pid('broker', cluster.ids('broker')[0]!)).rssMib;
    const idleMib = memory();
    let mostMib = 0;
    const watch = setInterval(() => (mostMib = Math.max(mostMib, memory())), 50);
    stalled.push(...(await openConnections(bootstrap, 2 * clients)));
    for (const socket of stalled.slice(0, clients)) stopReading(socket, { topic, partitions, bytes: responseBytes });
    for (const socket of stalled.slice(clients)) stopWriting(socket, { announced, sent: announced / 2 });
    const took = await produceFor(producer, stalledForMs);
    clearInterval(watch);
    const above = Math.round(mostMib - idleMib);
    note(`${Math.round(idleMib)} MiB idle, ${above} MiB more with the stalled clients`);
    note(`a record: ${spread(idleTook)}; beside them: ${spread(took)}`);
    for (const socket of stalled) socket.destroy();
    await until('the memory to come back', backWithinMs, () => memory() < idleMib + leftMib + tlsMib).finally(() =>
      note(`${Math.round(memory() - idleMib)} MiB above idle after they have gone`),
    );
    expect(Math.max(...took) < produceWithinMs, `a produce request took more than ${produceWithinMs} ms`);
    expect(above < aboveIdleMib + tlsMib, `${above} MiB above idle, ${aboveIdleMib + tlsMib} are allowed`);
  } finally {
    for (const socket of stalled) socket.destroy();
    await producer.disconnect();
    await cluster.stop();
  }
}
