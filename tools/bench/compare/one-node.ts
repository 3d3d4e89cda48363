// Throughput of one node with uncompressed records in the page cache.
import { single, synced, timingStart } from './loads.ts';
import { crowded } from './many-connections.ts';
import { settings, withPeers } from './peers.ts';
import { runRounds } from './rounds.ts';
import type { Context } from './workloads.ts';

export const title = 'Throughput of one node';

export const description = `One librdkafka producer writes 500,000 uncompressed records to six partitions with \`acks=1\` and \`linger.ms=5\`, and one consumer reads them from the page cache. The client uses more CPU than the broker, so it limits the MB/s of both.

- The rows of requests turn batching off, and send many requests on one connection without waiting. Kafka processes one request of a connection at a time, and Milena [pipelines them](../internals/decisions/0036-overlapping-produce-requests.md). Do not expect these differences from producers that batch, or from many producers.
- The rows with 2,000 connections repeat the load while that many other connections are open, 200 of them slow consumers. A slowdown is the time with these connections divided by the time without them.`;

export function measure({ starts, rounds, warmUp, figures }: Context) {
  const timed = starts.map((start) => timingStart(start, figures));
  return withPeers(timed, 1, settings(1), async (peers) => {
    await warmUp(peers, single);
    for (const load of [single, synced, crowded]) await runRounds(peers, load, rounds, figures);
  });
}
