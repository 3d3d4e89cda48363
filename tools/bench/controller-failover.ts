// Controller failover time: three real controllers with default timeouts, stub brokers without logs, and a client that
// creates topics at all controllers continuously, retrying after 1 ms. Measured from the signal or network cut to the
// first CreateTopics that another controller commits.
// CONTROLLER_FAILOVER_ROUNDS (30)
// CONTROLLER_FAILOVER_PARTITIONS (0): partitions created beforehand
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../conformance/harness/case-context.ts';
import { milenaJson, startCluster } from '../conformance/harness/cluster.ts';
import { spread, until } from '../conformance/harness/process.ts';
import { disturbances, failController, sayWhatIsMissing } from './outside/fail-controller.ts';
import { startOutside } from './outside/start-outside.ts';

const rounds = Number(process.env.CONTROLLER_FAILOVER_ROUNDS ?? '30');
const partitions = Number(process.env.CONTROLLER_FAILOVER_PARTITIONS ?? '0');

export const title = `failover of the active controller, ${rounds} rounds each, ${partitions} partitions loaded`;

const width = 1_000;
/** Pause between rounds, so that the start of a controller does not compete with the next failover for CPU. */
const settleMs = 1_000;

/** Waits until every controller is leader or follower and has caught up with the log. */
function allLevel(listeners: string[]) {
  return until('all controllers to be level', 60_000, async () => {
    const described = await milenaJson('quorum', 'describe', '--bootstrap-controller', listeners.join()).catch(
      () => undefined,
    );
    const voters = described?.voters ?? [];
    return voters.length === listeners.length && voters.every(({ lag }) => lag >= 0 && lag < 50)
      ? described
      : undefined;
  });
}

export async function run(print: Note) {
  const cluster = await startCluster({ controllers: 3, brokers: 1 });
  const ids = cluster.ids('controller');
  const listeners = ids.map((id) => cluster.listener('controller', id, 'CONTROLLER'));
  const { clusterId } = await milenaJson('quorum', 'describe', '--bootstrap-controller', listeners.join());
  const outside = await startOutside(clusterId, listeners);
  try {
    await cluster.terminate('broker', 1, 20_000);
    await outside.run('brokers', { count: 3 });
    if (partitions > 0) await outside.run('load', { partitions, width });
    for (const how of disturbances) {
      const times = [];
      for (let done = 0; done < rounds; done += 1) {
        const { leaderId } = await allLevel(listeners);
        times.push(await failController({ cluster, outside, ids }, { leaderId, how }));
        // The quorum can still report a low lag for a controller that is restarting.
        await cluster.isReady('controller', leaderId, 60_000);
        await delay(settleMs);
      }
      print(`${how}: ${spread(times)}`);
    }
    print('no controller that was stopped or cut off changed anything when it came back');
    sayWhatIsMissing(print);
  } finally {
    outside.stop();
    await cluster.stop();
  }
}
