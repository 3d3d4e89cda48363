import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../conformance/harness/case-context.ts';
import { createTopic } from '../conformance/harness/cluster.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { acknowledged } from './compare/loads.ts';
import { startMilena } from './compare/peers.ts';

export const title = 'three brokers with 10,000 replicas each without a producer, and a producer beside them';
export const needs: Prerequisite[] = ['recordClient'];

const topics = 10;
const partitions = 1000;
const settleSeconds = 15;
const idleSeconds = 15;

export async function run(print: Note) {
  const peer = await startMilena(3);
  try {
    for (let index = 0; index < topics; index += 1)
      await createTopic(peer.bootstrap, `idle-${index}`, { partitions, replicas: 3 });
    await delay(settleSeconds * 1e3);
    const before = peer.cpuSeconds;
    await delay(idleSeconds * 1e3);
    const percent = (100 * (peer.cpuSeconds - before)) / idleSeconds / peer.pids.length;
    print(`idle: ${percent.toFixed(1)} % of a processor for each broker, with its controller`);
    for (const [name, value] of Object.entries(await acknowledged(peer, 'busy'))) print(`${name}: ${value}`);
  } finally {
    await peer.stop();
  }
}
