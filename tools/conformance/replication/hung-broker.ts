import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { monitorPage, valueOf } from '../harness/clients/metrics-page.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { fencingMetrics, hangBroker, untilFastFencingAllowed, untilFullIsr } from '../harness/hung-brokers.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'a broker or active controller paused with SIGSTOP is replaced within 3 s, and a pause of controllers fences no broker';
export const needs = ['kcat', 'python'];
export const tier = 'full';
export const clusterKinds = ['quorum', 'apache-zookeeper', 'secured'];
export const isAlone = true;
export const timeoutMs = 180_000;

const replacedWithinMs = 3_000;
/** Longer than the fast fencing timeout, and shorter than the broker's and ZooKeeper's session timeouts. */
const pauseMs = 3_000;
const partitions = 3;

async function createInSyncTopic({ bootstrap }: Cluster, topic: string) {
  await createTopic(bootstrap, topic, { partitions, replicas: 3 });
  await untilFullIsr(bootstrap, topic);
}

/** Pauses the given controllers while `during` runs and for at least `pauseMs`, and returns the result of `during`. */
async function pauseControllers(cluster: Cluster, ids: number[], during?: () => Promise<number>) {
  await untilFastFencingAllowed(cluster);
  for (const id of ids) cluster.signal('controller', id, 'SIGSTOP');
  const [result] = await Promise.all([during?.(), delay(pauseMs)]).finally(() => {
    for (const id of ids) cluster.signal('controller', id, 'SIGCONT');
  });
  await delay(pauseMs);
  const { fencings } = await fencingMetrics(cluster);
  expect(fencings === 0, `${fencings} brokers were fenced after a pause of controllers ${ids.join()}`);
  return result;
}

/** Returns the milliseconds until one of the given controllers is active. */
async function untilOneIsActive(cluster: Cluster, ids: number[]) {
  const began = performance.now();
  await until('another active controller', 30_000, async () => {
    const pages = await Promise.all(ids.map((id) => monitorPage(cluster.monitor('controller', id), '/metrics')));
    return pages.some(({ text }) => valueOf(text, 'kafka_controller_kafkacontroller_activecontrollercount') === 1);
  });
  return Math.round(performance.now() - began);
}

async function hangControllers(cluster: Cluster, note: Note) {
  await pauseControllers(cluster, cluster.ids('controller'));
  const active = await cluster.activeController();
  // In ZooKeeper mode, a controller is replaced only when its ZooKeeper session expires.
  if (!cluster.hasQuorum) return void (await pauseControllers(cluster, [active]));
  const others = cluster.ids('controller').filter((id) => id !== active);
  const tookMs = await pauseControllers(cluster, [active], () => untilOneIsActive(cluster, others));
  note(`active controller replaced after ${tookMs} ms`);
  expect(tookMs! <= replacedWithinMs, `the active controller was replaced after ${tookMs} ms`);
}

async function hangBrokers(cluster: Cluster, note: Note) {
  // In ZooKeeper mode, the active controller is one of the brokers.
  const active = await cluster.activeController();
  for (const id of cluster.ids('broker').filter((each) => each !== active)) {
    // A new topic has a partition that this broker leads, wherever earlier rounds have moved the leaders.
    const topic = `round-${id}`;
    await createInSyncTopic(cluster, topic);
    await untilFastFencingAllowed(cluster);
    const took = await hangBroker({ bootstrap: cluster.bootstrap, topic, id, pid: cluster.pid('broker', id) });
    const text = `broker ${id}: new leaders after ${Math.round(took.newLeadersMs)} ms, acks=all after ${Math.round(took.acksAllMs)} ms`;
    note(text);
    expect(Math.max(took.newLeadersMs, took.acksAllMs) <= replacedWithinMs, text);
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster();
  const { bootstrap, data: directory } = cluster;
  let load;
  try {
    await createInSyncTopic(cluster, 'load');
    load = await startLoad({ bootstrap, topic: 'load', partitions, rate: 100, directory });
    await hangControllers(cluster, note);
    await hangBrokers(cluster, note);
    note(verifyLoad(await load.stop(), await readAll(bootstrap, 'load')));
  } finally {
    load?.kill();
    await cluster.stop();
  }
}
