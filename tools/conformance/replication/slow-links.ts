import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { createTopic } from '../harness/cluster.ts';
import { fencingMetrics, untilFastFencingAllowed } from '../harness/hung-brokers.ts';
import { expect } from '../harness/process.ts';
import { withProxiedCluster, type ProxiedCluster } from '../harness/proxied-cluster.ts';

export const title =
  'no broker is fenced and no controller is elected with a latency of 100 ms each way between all nodes';
export const needs = ['kcat', 'python'];
export const tier = 'full';
export const timeoutMs = 180_000;

const latencyMs = 100;
const heartbeatIntervalMs = 500;
const topic = 'events';

export async function run(note: Note) {
  const work = async ({ cluster }: ProxiedCluster) => {
    const { bootstrap, data: directory } = cluster;
    await createTopic(bootstrap, topic, { partitions: 3, replicas: 3 });
    await untilFastFencingAllowed(cluster);
    const before = await fencingMetrics(cluster);
    const load = await startLoad({ bootstrap, topic, partitions: 3, rate: 100, directory });
    await delay(20_000);
    note(verifyLoad(await load.stop(), await readAll(bootstrap, topic)));
    const { fencings, epoch, heartbeatGapMs } = await fencingMetrics(cluster);
    note(`longest heartbeat gap: ${heartbeatGapMs} ms`);
    expect(heartbeatGapMs >= heartbeatIntervalMs + 2 * latencyMs, 'the heartbeats bypassed the slow links');
    expect(fencings === 0 && epoch === before.epoch, `${fencings} fencings, ${epoch - before.epoch} elections`);
  };
  await withProxiedCluster({ 'replica.fetch.transport': 'grpc' }, work, { latencyMs });
}
