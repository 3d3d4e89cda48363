// Failover time of a partition leader after kill -9 and SIGSTOP, under acks=all and acks=1, with default timeouts. The
// three nodes are combined; the leader is either a standby controller or the active one. The producer has a timeout of
// 1 s, because after SIGSTOP it looks for a new leader only when a request has timed out.
// LEADER_FAILOVER_ROUNDS (5)
// CLUSTER_BUNDLE: path of `apps/milena/main.js` in another build, to compare two versions
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../conformance/harness/case-context.ts';
import { startLoad } from '../conformance/harness/clients/load.ts';
import { createTopic, type Cluster } from '../conformance/harness/cluster.ts';
import { startCombinedNodes } from '../conformance/harness/combined-nodes.ts';
import { electPreferredLeaders, failLeader } from '../conformance/harness/fail-leader.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { median } from '../conformance/harness/process.ts';
import type { Load } from '../conformance/harness/clients/load.ts';

const rounds = Number(process.env.LEADER_FAILOVER_ROUNDS ?? '5');
const topic = 'failover';
const partitions = 3;
/** Lets the brokers consent to fast fencing. A random part is added, so that failures hit all phases of a heartbeat. */
const calmMs = 2_500;

export const title = `failover of a partition leader with three replicas, median (worst) of ${rounds} rounds`;
export const needs: Prerequisite[] = ['kcat', 'python'];

const summary = (values: number[]) => `${Math.round(median(values))} (${Math.round(Math.max(...values))}) ms`;

async function measure(
  cluster: Cluster,
  load: Load,
  { signal, controller }: { signal: 'SIGKILL' | 'SIGSTOP'; controller: string },
) {
  const results = [];
  for (let round = 0; round < rounds; round += 1) {
    await electPreferredLeaders(cluster.bootstrap);
    await delay(calmMs + Math.random() * 500);
    const active = await cluster.activeController();
    const id = controller === 'active' ? active : (active % partitions) + 1;
    results.push(await failLeader(cluster, { load, topic, id, signal }));
  }
  const newLeader = summary(results.map(({ newLeaderMs }) => newLeaderMs));
  return `new leader ${newLeader}, writes resume ${summary(results.map(({ writesMs }) => writesMs))}`;
}

async function measureAcks(acks: string, print: Note) {
  // The rounds pause the same broker several times a minute.
  const cluster = await startCombinedNodes({ set: { 'broker.fast.fencing.backoff.ms': '0' } });
  const { bootstrap } = cluster;
  let load;
  try {
    await createTopic(bootstrap, topic, { partitions, replicas: 3 });
    const set = { acks, 'enable.idempotence': acks === 'all', 'socket.timeout.ms': 1_000, 'request.timeout.ms': 1_000 };
    load = await startLoad({ bootstrap, topic, partitions, rate: 150, set, directory: cluster.data });
    for (const signal of ['SIGKILL', 'SIGSTOP'] as const)
      for (const controller of ['standby', 'active'])
        print(
          `${signal}, acks=${acks}, ${controller} controller: ${await measure(cluster, load, { signal, controller })}`,
        );
  } finally {
    load?.kill();
    await cluster.stop();
  }
}

export async function run(print: Note) {
  for (const acks of ['all', '1']) await measureAcks(acks, print);
}
