// Runs a workload on several clusters in turn and collects the results.
import type { Note } from '../../conformance/harness/case-context.ts';
import { median } from '../../conformance/harness/process.ts';
import type { Peer } from './peers.ts';
import { kafka } from './tables.ts';
import type { Figures } from './workloads.ts';

/** The JVM needs minutes of load to compile Kafka's request path. V8 needs seconds. */
export const KAFKA_WARM_UP_SECONDS = 120;
const WARM_UP_ROUNDS = 3;

/** The results of one round, by name. */
export type Measured = Record<string, number>;

/** Appends a cluster's measurements to `figures`, which holds lists by result name and cluster name. */
export function note(figures: Figures, peer: { name: string }, measured: Measured) {
  for (const [name, value] of Object.entries(measured)) {
    figures[name] ??= {};
    (figures[name][peer.name] ??= []).push(Number(value.toPrecision(4)));
  }
}

/** Runs a load on all peers in turns. */
export async function runRounds<Side extends { name: string }>(
  peers: readonly Side[],
  load: (peer: Side) => Promise<Measured>,
  times: number,
  figures: Figures,
) {
  for (let round = 0; round < times; round += 1) for (const peer of peers) note(figures, peer, await load(peer));
}

/** Repeats a load on Apache Kafka for `kafkaSeconds`, and then a few times on all peers. */
export async function warmUp(peers: readonly Peer[], load: (peer: Peer) => Promise<Measured>, kafkaSeconds: number) {
  const endMs = performance.now() + 1000 * kafkaSeconds;
  for (const peer of peers.filter(({ name }) => name === kafka)) while (performance.now() < endMs) await load(peer);
  await runRounds(peers, load, WARM_UP_ROUNDS, {});
}

const spread = (values: number[]) =>
  values.length === 1 ? `${values[0]}` : `${median(values)} (${Math.min(...values)} to ${Math.max(...values)})`;

export function printFigures(figures: Figures, print: Note) {
  for (const [name, byPeer] of Object.entries(figures))
    print(
      `${name}: ${Object.entries(byPeer)
        .map(([peer, values]) => `${peer} ${spread(values)}`)
        .join(', ')}`,
    );
}
