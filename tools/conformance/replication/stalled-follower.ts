import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { partitionsOf, readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad, type Load } from '../harness/clients/load.ts';
import { createTopic } from '../harness/cluster.ts';
import { fencingMetrics, untilFastFencingAllowed } from '../harness/hung-brokers.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'a follower that stalls stays in an ISR that needs it for min.insync.replicas, so a producer writes no duplicates';
export const needs = ['kcat', 'python'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'stall';
/** Twice `broker.fast.fencing.timeout.ms`. */
const stallMs = 4_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, set: ['broker.session.timeout.ms=20000'] });
  const { bootstrap } = cluster;
  let load: Load | undefined;
  try {
    await createTopic(bootstrap, topic, { partitions: 1, replicas: 3, configs: ['min.insync.replicas=3'] });
    const set = { 'enable.idempotence': false };
    load = await startLoad({ bootstrap, topic, partitions: 1, set, directory: cluster.data });
    await until('the first write', 30_000, () => load!.rows().length > 0);
    await untilFastFencingAllowed(cluster);
    const { leader } = (await partitionsOf(bootstrap, topic))[0]!;
    const follower = cluster.ids('broker').find((id) => id !== leader)!;
    cluster.signal('broker', follower, 'SIGSTOP');
    await delay(stallMs);
    cluster.signal('broker', follower, 'SIGCONT');
    const rows = await load.stop();
    note(verifyLoad(rows, await readAll(bootstrap, topic)));
    const { fencings } = await fencingMetrics(cluster);
    expect(fencings === 0, `the controller fenced ${fencings} brokers`);
  } finally {
    load?.kill();
    await cluster.stop();
  }
}
