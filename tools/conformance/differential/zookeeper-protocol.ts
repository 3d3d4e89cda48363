import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { Note } from '../harness/case-context.ts';
import { startCluster } from '../harness/cluster.ts';
import { expect } from '../harness/process.ts';
import { comparison } from '../harness/differential/zookeeper-protocol/comparison.ts';

export const title = 'Apache ZooKeeper and Milena respond alike to the same packets, except for the listed differences';
export const needs = ['zookeeperTools'];
export const tier = 'core';
export const timeoutMs = 120_000;
export const covers = ['tools/conformance/harness/differential/zookeeper-protocol/'];

/** Enables ZooKeeper's optional features, and checks containers often so that the case does not wait long. */
const javaOptions = [
  '-XX:TieredStopAtLevel=1',
  '-Dzookeeper.extendedTypesEnabled=true',
  '-Dzookeeper.enforceQuota=true',
  '-Dznode.container.checkIntervalMs=1000',
];

export async function run(note: Note) {
  const [zookeeper, milena] = await Promise.allSettled([
    startApacheZookeeper({ javaOptions }),
    startCluster({
      controllers: 1,
      brokers: 1,
      shims: 1,
      set: [
        'zookeeper.znode.container.check.interval.ms=1000',
        'zookeeper.enforce.quota=true',
        'zookeeper.4lw.commands.whitelist=*',
      ],
    }),
  ]);
  try {
    if (zookeeper.status === 'rejected') throw zookeeper.reason;
    if (milena.status === 'rejected') throw milena.reason;
    const [shim] = milena.value.ids('zookeeper');
    const addresses = [zookeeper.value.address, milena.value.listener('zookeeper', shim!, 'ZOOKEEPER')];
    const { requests, found, complaints } = await comparison.compare(addresses);
    expect(complaints.length === 0, complaints.join('\n'));
    note(`${requests} questions in ${comparison.areas.length} areas, ${found.length} known differences`);
  } finally {
    await Promise.all(
      [zookeeper, milena].map((start) => (start.status === 'fulfilled' ? start.value.stop() : undefined)),
    );
  }
}
