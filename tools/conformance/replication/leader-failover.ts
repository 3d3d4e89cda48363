import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { PLAINTEXT_KINDS } from '../harness/cluster-kinds.ts';
import { metadataOf, partitionsOf, readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad, type Load } from '../harness/clients/load.ts';
import { untilFastFencingAllowed } from '../harness/hung-brokers.ts';
import { expect, median, spread, until } from '../harness/process.ts';

export const title =
  'after kill -9 of a partition leader, the new leader acknowledges writes within the failover bound';
export const needs = ['kcat', 'python'];
export const tier = 'full';
export const timeoutMs = 600_000;
export const clusterKinds = [...PLAINTEXT_KINDS, 'secured'];

const topic = 'failover';
const partitions = 3;
const rounds = 20;
const rejoinWithinMs = 30_000;
/**
 * Apache Kafka waits for the broker's session to expire, which takes 9 s in KRaft mode. Milena's controller notices the
 * closed connection (decision 69). In ZooKeeper mode a controller's session must expire: 6 s, rounded up to a tick.
 */
const failoverMsMax = { kraft: { median: 1_000, worst: 3_000 }, zookeeper: { median: 10_000, worst: 12_000 } };

/** Time from the kill to the first acknowledgement of a record of that partition which was sent after the kill. */
async function oneRound(cluster: Cluster, load: Load, worstMs: number) {
  await untilFastFencingAllowed(cluster);
  const metadata = await metadataOf(cluster.bootstrap, topic);
  const { partition, leader } = metadata.topics[0]!.partitions[0]!;
  const killed = performance.now();
  // CLOCK_MONOTONIC is one clock for both processes: performance.timeOrigin does not enter.
  const killedOnMonotonic = Number(process.hrtime.bigint()) / 1e6;
  await cluster.kill9('broker', leader);
  const first = await until('a write acknowledged by the new leader', worstMs, () => {
    const row = load
      .rows()
      .find((each) => each.partition === partition && each.error === undefined && each.sent > killedOnMonotonic);
    return row?.done;
  });
  const leaderAfter = (await partitionsOf(cluster.bootstrap, topic)).find(
    (each) => each.partition === partition,
  )!.leader;
  expect(
    leaderAfter !== leader,
    `broker ${leader} is dead and still shown as leader ${performance.now() - killed} ms later`,
  );
  cluster.restart('broker', leader);
  await cluster.inEveryIsr(topic, leader, rejoinWithinMs);
  return first - killedOnMonotonic;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster();
  let load;
  try {
    await createTopic(cluster.bootstrap, topic, { partitions, replicas: 3 });
    load = await startLoad({ bootstrap: cluster.bootstrap, topic, partitions, rate: 300, directory: cluster.data });
    await delay(1_000);
    const max = cluster.hasQuorum ? failoverMsMax.kraft : failoverMsMax.zookeeper;
    const took = [];
    for (let round = 0; round < rounds; round += 1) took.push(await oneRound(cluster, load, max.worst));
    note(`failover: ${spread(took)}`);
    expect(median(took) <= max.median, `the median failover time is above ${max.median} ms`);
    note(took.map((each) => Math.round(each)).join(' '));
    note(verifyLoad(await load.stop(), await readAll(cluster.bootstrap, topic)));
  } finally {
    load?.kill();
    await cluster.stop();
  }
}
