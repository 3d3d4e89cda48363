// Rounds of kill -9 under continuous idempotent load, followed by a check of the log. Used for separate services and
// for combined nodes.
import type { Note } from './case-context.ts';
import { createTopic, type Cluster } from './cluster.ts';
import { metadataOf, readAll } from './clients/kcat.ts';
import { verifyLoad, startLoad } from './clients/load.ts';
import { spread } from './process.ts';

const topic = 'kills';
const partitions = 6;
const rejoinWithinMs = 30_000;

/** Broker that leads most partitions of the topic. */
async function busiestBroker(cluster: Cluster) {
  const metadata = await metadataOf(cluster.bootstrap, topic);
  const led = new Map<number, number>();
  for (const { leader } of metadata.topics[0]!.partitions) led.set(leader, (led.get(leader) ?? 0) + 1);
  return [...led].filter(([id]) => id >= 0).sort((left, right) => right[1] - left[1])[0]![0];
}

/** Kills the busiest broker and then the active controller, `rounds` times; nothing may be lost, repeated or reordered. */
export async function killsUnderLoad(cluster: Cluster, rounds: number, note: Note) {
  await createTopic(cluster.bootstrap, topic, { partitions, replicas: 3 });
  const load = await startLoad({ bootstrap: cluster.bootstrap, topic, partitions, directory: cluster.data });
  try {
    const rejoined = [];
    for (let round = 0; round < rounds; round += 1) {
      const broker = await busiestBroker(cluster);
      await cluster.killAndRestart('broker', broker);
      rejoined.push(await cluster.inEveryIsr(topic, broker, rejoinWithinMs));
      const controller = await cluster.killController();
      // a combined node is also a broker, and must rejoin the ISR before the next kill
      if (cluster.ids('broker').includes(controller))
        rejoined.push(await cluster.inEveryIsr(topic, controller, rejoinWithinMs));
    }
    await cluster.activeController();
    const rows = await load.stop();
    note(verifyLoad(rows, await readAll(cluster.bootstrap, topic)));
    note(`broker back in every ISR: ${spread(rejoined)}`);
  } finally {
    load.kill();
  }
}
