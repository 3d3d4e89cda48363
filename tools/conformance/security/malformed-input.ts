import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { random } from '../harness/case-random.ts';
import type { AdminCall } from '../harness/clients/admin-messages.ts';
import { createTopic, startCluster, type Cluster } from '../harness/cluster.ts';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import { watchCommitted } from '../harness/clients/committed-offsets.ts';
import { attack } from '../harness/clients/hostile.ts';
import { startKazoo } from '../harness/clients/kazoo.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { footprint } from '../harness/footprint.ts';
import { expect, until, withDetails } from '../harness/process.ts';

type Footprints = ReturnType<typeof footprints>;

export const title =
  '10,000 connections send malformed input: no process crashes, clients are served, memory and descriptors are freed';
export const needs = ['kcat', 'python', 'grpcurl'];
export const tier = 'full';
export const timeoutMs = 900_000;
export const isAlone = true;

const topic = 'unbothered';
const connections = 10_000;
/** The attack is limited by the CPU, and its rate is not under test. This limit only ends an attack that hangs. */
const attackWithinSeconds = 600;
/** A leak never goes away, so a long wait finds it as well as a short one. */
const calmWithinMs = 180_000;
const rssGrowthMib = 32;
const brokerRssGrowthMib = 20;
/**
 * A client may be delayed by CPU spent on rejecting malformed input, but by nothing else. The duration of the attack measures
 * that CPU, so the bound grows with it. A client that the attack shuts out waits for all of it.
 */
const DELAY_MAX = { ms: 5_000, shareOfAttack: 1 / 4 };

/**
 * The brokers run without V8's optimizing compilers. glibc retains a varying amount of the memory that these have freed,
 * which looks like a leak (decision 52). An active controller needs them, or it is never idle enough to release its heap.
 */
const BROKERS_WITHOUT_OPTIMIZERS = `--import=data:text/javascript,${encodeURIComponent(`
  import v8 from 'node:v8';
  if (process.argv[1]?.endsWith('/broker/main.js')) v8.setFlagsFromString('--no-turbofan --no-maglev');
`)}`;

/** Every port of the cluster, with its protocol. */
function targets(cluster: Cluster) {
  const kinds: Record<string, string> = { PLAINTEXT: 'kafka', ZOOKEEPER: 'zookeeper', HTTP: 'http', monitor: 'http' };
  return cluster.ready.processes.flatMap(({ listeners }) =>
    Object.entries(listeners).map(([name, address]) => {
      const [host, port] = address.split(':');
      return { kind: kinds[name] ?? 'grpc', host: host!, port: Number(port) };
    }),
  );
}

const footprints = (cluster: Cluster) =>
  cluster.ready.processes.map(({ role, id }) => ({ name: `${role} ${id}`, ...footprint(cluster.pid(role, id)) }));

/**
 * Describes resource usage above the baseline. Under load the controllers may elect a new leader, and processes then
 * connect to new peers, so one extra descriptor per peer is not a leak.
 */
function above(baseline: Footprints, now: Footprints) {
  const peers = baseline.length - 1;
  return now.flatMap(({ name, rssMib, descriptors }, index) => {
    const before = baseline[index]!;
    const hasGrown = rssMib - before.rssMib > (name.startsWith('broker') ? brokerRssGrowthMib : rssGrowthMib);
    return [
      ...(hasGrown ? [`${name}: RSS from ${Math.round(before.rssMib)} to ${Math.round(rssMib)} MiB`] : []),
      ...(descriptors > before.descriptors + peers
        ? [`${name}: ${before.descriptors} descriptors, now ${descriptors}`]
        : []),
    ];
  });
}

/** Makes admin calls in sequence until stopped. `stop` returns the longest duration. */
function keepCalling(call: AdminCall) {
  let isStopped = false;
  let worstMs = 0;
  const calling = (async () => {
    while (!isStopped) {
      const started = performance.now();
      await call('TopicService/GetTopic', { name: `topics/${topic}` }).catch((error: Error) => {
        throw new Error(`at ${new Date().toISOString()}: ${error.message}`);
      });
      worstMs = Math.max(worstMs, performance.now() - started);
      await delay(100);
    }
  })();
  calling.catch(() => {}); // stop() rethrows it
  return { stop: async () => ((isStopped = true), await calling, worstMs) };
}

/**
 * Creates __consumer_offsets before the baseline is taken. A random request can be a valid FindCoordinator, and the 50
 * partitions that it creates would look like a leak.
 */
async function makeOffsetsTopic(cluster: Cluster) {
  const watched = watchCommitted({ bootstrap: cluster.bootstrap, topic, group: 'nobody' });
  await watched.fresh();
  await watched.stop();
  for (const broker of cluster.ids('broker')) await cluster.inEveryIsr('__consumer_offsets', broker, 15_000);
}

export async function run(note: Note) {
  const cluster = await startCluster({
    gateways: 1,
    shims: 2,
    set: ['auto.create.topics.enable=false', 'zookeeper.4lw.commands.whitelist=*'],
    env: { NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} ${BROKERS_WITHOUT_OPTIMIZERS}` },
  });
  const open: { kill: () => void }[] = [];
  try {
    await createTopic(cluster.bootstrap, topic, { partitions: 6, replicas: 3 });
    await makeOffsetsTopic(cluster);
    const load = await startLoad({
      bootstrap: cluster.bootstrap,
      topic,
      partitions: 6,
      rate: 200,
      directory: cluster.data,
    });
    open.push(load);
    const kazoos = [];
    for (const id of cluster.ids('zookeeper')) {
      const kazoo = await startKazoo(cluster.listener('zookeeper', id, 'ZOOKEEPER'));
      open.push(kazoo);
      kazoos.push(kazoo);
      // a shim's first sync opens a connection to the leader, which stays
      await kazoo.result('sync', '/');
    }
    const http = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP');
    const call = adminCallers['JSON over HTTP']({ http });
    // a gateway's first request to each broker also opens a lasting connection, and a random request may cause one
    await call('GroupService/ListGroups', {});
    const calls = keepCalling(call);
    await until('the load to run', 15_000, () => load.rows().length > 1_000);
    const baseline = footprints(cluster);

    const seed = random.below(2 ** 31);
    const outcome = await attack({ targets: targets(cluster), connections, seconds: attackWithinSeconds, seed });
    const ackWithinMs = Math.max(DELAY_MAX.ms, DELAY_MAX.shareOfAttack * outcome.seconds * 1000);
    note(`attack: ${JSON.stringify(outcome)}`);
    expect(outcome.connections === connections, `only ${outcome.connections} connections in time (seed ${seed})`);
    for (const { role, id } of cluster.ready.processes) expect(cluster.isAlive(role, id), `${role} ${id} is gone`);

    const slowestCallMs = Math.round(await calls.stop());
    note(`worst admin call meanwhile: ${slowestCallMs} ms`);
    expect(slowestCallMs < ackWithinMs, `an admin call took ${slowestCallMs} ms`);
    for (const kazoo of kazoos) {
      await kazoo.result('children', '/brokers/ids');
      expect(`${kazoo.connections}` === 'CONNECTED', `kazoo noticed: ${kazoo.connections}`);
    }
    const rows = await load.stop();
    const failed = rows.filter(({ error }) => error !== undefined);
    expect(failed.length === 0, `${failed.length} records failed, as ${JSON.stringify(failed[0])}`);
    const slowest = Math.max(...rows.map(({ sent, done }) => done - sent));
    expect(slowest < ackWithinMs, `a record was acknowledged after ${Math.round(slowest)} ms`);
    note(
      `${verifyLoad(rows, await readAll(cluster.bootstrap, topic))}; slowest acknowledgement ${Math.round(slowest)} ms`,
    );

    const over = performance.now();
    let worst = footprints(cluster);
    await until('memory and descriptors to come back', calmWithinMs, () => {
      worst = footprints(cluster);
      return above(baseline, worst).length === 0 ? true : undefined;
    }).catch((error: Error) => {
      throw withDetails(error, `(seed ${seed})\n${above(baseline, worst).join('\n')}`);
    });
    const growth = worst.map(({ rssMib }, index) => rssMib - baseline[index]!.rssMib);
    note(
      `back after ${Math.round(performance.now() - over)} ms; RSS grew by at most ${Math.round(Math.max(...growth))} MiB`,
    );
  } finally {
    for (const each of open) each.kill();
    await cluster.stop();
  }
}
