import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { partitionsOf, readAll } from '../harness/clients/kcat.ts';
import { startLoad } from '../harness/clients/load.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { installFirewall } from '../harness/firewall.ts';
import { fencingMetrics, untilFullIsr } from '../harness/hung-brokers.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'a firewall that resets or refuses connections between live nodes costs no acks=1 record, no fencing and no election';
export const needs = ['kcat', 'python', 'firewall'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const topic = 'firewall';
const partitions = 3;
const outageMs = 5_000;
/** Timeouts that a busy machine cannot reach, so that every fencing or election is due to the firewall. */
const set = ['broker.session.timeout.ms=20000', 'controller.quorum.fetch.timeout.ms=4000'];

const addresses = (cluster: Cluster, role: ProcessRole, ids: readonly number[]) =>
  ids.map((id) => cluster.listener(role, id, role === 'broker' ? 'INTERNAL' : 'CONTROLLER'));

/** Each outage resolves when it may end. */
const OUTAGES: Record<
  string,
  (cluster: Cluster, firewall: Awaited<ReturnType<typeof installFirewall>>) => Promise<void>
> = {
  async 'resets between a leader and the other nodes'(cluster, firewall) {
    const { leader } = (await partitionsOf(cluster.bootstrap, topic))[0]!;
    const controllers = cluster.ids('controller');
    const others = cluster.ids('broker').filter((id) => id !== leader);
    const ofOthers = [...addresses(cluster, 'controller', controllers), ...addresses(cluster, 'broker', others)];
    await firewall.reject([...controllers, ...others], addresses(cluster, 'broker', [leader]));
    await firewall.reject([leader], ofOthers);
    await delay(outageMs);
  },
  async 'resets between a standby and the active controller'(cluster, firewall) {
    const active = await cluster.activeController();
    const before = await fencingMetrics(cluster);
    const standby = cluster.ids('controller').find((id) => id !== active)!;
    await firewall.reject([standby], addresses(cluster, 'controller', [active]));
    await delay(outageMs);
    expect((await fencingMetrics(cluster)).epoch === before.epoch, 'the standby deposed the active controller');
  },
  async 'controllers cannot connect to brokers, and the active one restarts'(cluster, firewall) {
    await firewall.reject(cluster.ids('controller'), addresses(cluster, 'broker', cluster.ids('broker')));
    await cluster.isReady('controller', await cluster.killController(), 60_000);
    await delay(1_000);
  },
};

/** Runs an outage while a producer writes with acks=1, and returns what went wrong. */
async function underLoad(cluster: Cluster, producer: string, outage: () => Promise<void>) {
  const client = { 'enable.idempotence': false, acks: 1 };
  const load = await startLoad({ ...cluster, topic, partitions, producer, set: client, directory: cluster.data });
  try {
    const isWriting = () => new Set(load.rows().flatMap(({ partition }) => partition ?? [])).size === partitions;
    await until('a write to every partition', 30_000, isWriting);
    const before = await fencingMetrics(cluster);
    await outage();
    const fencings = (await fencingMetrics(cluster)).fencings - before.fencings;
    const acknowledged = (await load.stop()).filter(({ error }) => error === undefined);
    await untilFullIsr(cluster.bootstrap, topic);
    const countLost = async () => {
      const values = new Set((await readAll(cluster.bootstrap, topic)).map(([, , value]) => value));
      return acknowledged.filter(({ value }) => !values.has(value)).length;
    };
    // Consumers see the last records only when the followers have caught up.
    const lost = await until('all records', 15_000, async () => (await countLost()) === 0).then(() => 0, countLost);
    return { fencings, lost, acknowledged: acknowledged.length };
  } finally {
    load.kill();
  }
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ set });
  try {
    const firewall = await installFirewall(cluster);
    await createTopic(cluster.bootstrap, topic, { partitions, replicas: 3 });
    const failures = [];
    for (const [index, [name, outage]] of Object.entries(OUTAGES).entries()) {
      const { fencings, lost, acknowledged } = await underLoad(cluster, `p${index}`, async () => {
        await outage(cluster, firewall);
        await firewall.allowAll();
      });
      const summary = `${name}: ${fencings} fencings, ${lost} of ${acknowledged} acknowledged records lost`;
      note(summary);
      if (fencings > 0 || lost > 0) failures.push(summary);
    }
    expect(failures.length === 0, failures.join('\n'));
  } finally {
    await cluster.stop();
  }
}
