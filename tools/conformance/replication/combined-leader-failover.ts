import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { createTopic } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { electPreferredLeaders, failLeader } from '../harness/fail-leader.ts';
import { untilFastFencingAllowed } from '../harness/hung-brokers.ts';
import { expect, median, spread } from '../harness/process.ts';

export const title =
  'after kill -9 of a leader that is also the active controller, writes resume long before its session ends';
export const needs = ['kcat', 'python'];
export const tier = 'full';
export const timeoutMs = 180_000;

const topic = 'failover';
const partitions = 3;
const rounds = 3;
/** Below `broker.fast.fencing.timeout.ms`. The session timeout is 9 s. */
const medianMsMax = 1_900;

export async function run(note: Note) {
  const cluster = await startCombinedNodes();
  const { bootstrap } = cluster;
  let load;
  try {
    await createTopic(bootstrap, topic, { partitions, replicas: 3 });
    load = await startLoad({ bootstrap, topic, partitions, rate: 300, directory: cluster.data });
    const took = [];
    for (let round = 0; round < rounds; round += 1) {
      await electPreferredLeaders(bootstrap);
      await untilFastFencingAllowed(cluster);
      await delay(1_000);
      const id = await cluster.activeController();
      took.push((await failLeader(cluster, { load, topic, id, signal: 'SIGKILL' })).writesMs);
    }
    note(`failover: ${spread(took)}`);
    expect(median(took) <= medianMsMax, `the median failover time is above ${medianMsMax} ms`);
    note(verifyLoad(await load.stop(), await readAll(bootstrap, topic)));
  } finally {
    load?.kill();
    await cluster.stop();
  }
}
