// Upper bound on what a broker could gain from more cores (decision 56): the partitions are split among processes that
// accept their own connections and share nothing. Any multi-threaded broker has more overhead than that.
import { availableParallelism } from 'node:os';
import { startCluster } from '../conformance/harness/cluster.mjs';
import { unmet } from '../conformance/harness/prerequisites.mjs';
import { single } from './compare/loads.mjs';
import { Peer, settings } from './compare/peers.mjs';
import { runRounds, printFigures } from './compare/rounds.mjs';

export const title = 'six partitions in one process, and in one for each processor';

async function startShards(brokers) {
  const set = Object.entries(settings(1)).map((setting) => setting.join('='));
  const cluster = await startCluster({ controllers: 1, brokers, set });
  const pids = cluster.ids('broker').map((id) => cluster.pid('broker', id));
  return new Peer(`${brokers} x`, { bootstrap: cluster.bootstrap, pids, stop: () => cluster.stop() });
}

export async function run(print) {
  const problem = await unmet(['recordClient']);
  if (problem !== undefined) return print(`skipped: ${problem}`);
  const peers = [];
  const figures = {};
  try {
    for (const shards of [1, Math.min(6, availableParallelism())]) peers.push(await startShards(shards));
    await runRounds(peers, single, 1, {});
    await runRounds(peers, single, 5, figures);
    printFigures(figures, print);
  } finally {
    for (const peer of peers) await peer.stop();
  }
}
