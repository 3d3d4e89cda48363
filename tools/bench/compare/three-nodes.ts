// Idle cost and replicated throughput of three nodes with uncompressed records.
import { setTimeout as delay } from 'node:timers/promises';
import { idle, replicated, timingStart } from './loads.ts';
import { settings, withPeers } from './peers.ts';
import { note, runRounds } from './rounds.ts';
import type { Context } from './workloads.ts';

/** Time for a cluster to finish its one-time work after startup. */
const settlesMs = 20_000;

export const title = 'Throughput and idle cost of three nodes';

export const description = `One producer writes 250,000 uncompressed records to six partitions with three replicas, \`acks=all\` and \`linger.ms=5\`. CPU and memory are sums over the three nodes. The idle rows begin 20 seconds after startup, when Kafka's JIT compiler may still be at work.`;

export function measure({ starts, rounds, warmUp, figures }: Context) {
  const timed = starts.map((start) => timingStart(start, figures));
  return withPeers(timed, 3, settings(3), async (peers) => {
    await delay(settlesMs);
    // Idle clusters do not compete for CPU, so they are measured at the same time.
    for (let round = 0; round < rounds; round += 1)
      await Promise.all(peers.map(async (peer) => note(figures, peer, await idle(peer))));
    await warmUp(peers, replicated);
    await runRounds(peers, replicated, rounds, figures);
  });
}
