import { performance } from 'node:perf_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { random } from '../harness/case-random.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { metadataOf, readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { spread, until, withDetails } from '../harness/process.ts';

export const title =
  'after kill -9 of every process, all partitions get leaders once the last broker is back, and no record is lost';
export const needs = ['kcat', 'python'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const topic = 'outages';
const partitions = 12;
/** How long the last broker stays down; `long` applies with --rounds. */
const awayMs = { brief: 8_000, long: 60_000 };
const briefRounds = 4;
const leadersWithinMs = 5_000;

/** Time until every partition has a leader. */
async function untilLed(cluster: Cluster) {
  const started = performance.now();
  await until('a leader for every partition', leadersWithinMs, async () => {
    const metadata = await metadataOf(cluster.bootstrap, topic).catch(() => undefined);
    const found = metadata?.topics.find((each) => each.topic === topic)?.partitions ?? [];
    return found.length === partitions && found.every(({ leader }) => leader >= 0);
  });
  return performance.now() - started;
}

/** Runs one outage of all brokers and, if `killsControllers`, of all controllers. */
async function outage(
  cluster: Cluster,
  { awayId, killsControllers, staysAwayMs }: { awayId: number; killsControllers: boolean; staysAwayMs: number },
) {
  const roles: ProcessRole[] = killsControllers ? ['controller', 'broker'] : ['broker'];
  const victims = roles.flatMap((role) => cluster.ids(role).map((id) => ({ role, id })));
  for (const { role, id } of victims) if (cluster.isAlive(role, id)) cluster.signal(role, id, 'SIGKILL');
  for (const { role, id } of victims) await cluster.exited(role, id, 5_000);
  const returnsAt = performance.now() + staysAwayMs;
  const others = victims.filter(({ role, id }) => role !== 'broker' || id !== awayId);
  for (const { role, id } of others) cluster.restart(role, id);
  for (const { role, id } of others) {
    if (role === 'broker') await cluster.isReady(role, id, 60_000);
  }
  await pause(Math.max(0, returnsAt - performance.now()));
  cluster.restart('broker', awayId);
  await cluster.isReady('broker', awayId, 60_000);
  return untilLed(cluster);
}

export async function run(note: Note, { startCluster, rounds: requestedRounds }: CaseContext) {
  const rounds = requestedRounds ?? briefRounds;
  const staysAwayMs = requestedRounds === undefined ? awayMs.brief : awayMs.long;
  const cluster = await startCluster({ set: ['broker.session.timeout.ms=3000'] });
  let load;
  try {
    await createTopic(cluster.bootstrap, topic, { partitions, replicas: 3, configs: ['min.insync.replicas=2'] });
    load = await startLoad({ bootstrap: cluster.bootstrap, topic, partitions, directory: cluster.data });
    const brokers = cluster.ids('broker');
    const led = [];
    for (let round = 0; round < rounds; round += 1) {
      await pause(500 + random.next() * 5_000);
      const awayId = random.pick(brokers);
      led.push(await outage(cluster, { awayId, killsControllers: round % 2 === 0, staysAwayMs }));
    }
    for (const id of brokers) await cluster.inEveryIsr(topic, id, 60_000);
    const rows = await load.stop();
    note(verifyLoad(rows, await readAll(cluster.bootstrap, topic)));
    note(`${rounds} outages; every partition led after the last broker was ready: ${spread(led)}`);
  } catch (error) {
    throw withDetails(error, load?.describe() ?? '');
  } finally {
    load?.kill();
    await cluster.stop();
  }
}
