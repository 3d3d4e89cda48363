import { performance } from 'node:perf_hooks';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { createTopic } from '../harness/cluster.ts';
import { installFirewall } from '../harness/firewall.ts';
import { expect } from '../harness/process.ts';

export const title =
  'after kill -9 of all brokers, a partition gets a leader although no controller can request its logs';
export const needs = ['kcat', 'firewall'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 200_000;
export const isQuiet = true;

const topic = 'firewalled';
const records = 1_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 2, readyWithinMs: 120_000 });
  try {
    const brokers = cluster.ids('broker');
    const firewall = await installFirewall(cluster);
    const interBroker = brokers.map((id) => cluster.listener('broker', id, 'INTERNAL'));
    await firewall.reject(cluster.ids('controller'), interBroker);
    await createTopic(cluster.bootstrap, topic, { partitions: 1, replicas: 2 });
    await produceLines(cluster.bootstrap, topic, 'record\n'.repeat(records));
    for (const id of brokers) await cluster.kill9('broker', id);
    for (const id of brokers) cluster.restart('broker', id);
    for (const id of brokers) await cluster.isReady('broker', id, 60_000);
    const readyAt = performance.now();
    for (const id of brokers) await cluster.inEveryIsr(topic, id, 60_000);
    note(`in sync ${Math.round(performance.now() - readyAt)} ms after the brokers were ready`);
    const { length } = await readAll(cluster.bootstrap, topic);
    expect(length === records, `${length} of ${records} records are left`);
  } finally {
    await cluster.stop();
  }
}
