// Runs a workload on several clusters in turn and collects the results.
import { median } from '../../conformance/harness/process.mjs';

/** Appends a cluster's measurements to `figures`, which holds lists by result name and cluster name. */
export function note(figures, peer, measured) {
  for (const [name, value] of Object.entries(measured)) {
    figures[name] ??= {};
    (figures[name][peer.name] ??= []).push(Number(value.toPrecision(4)));
  }
}

/** Runs a load on all peers in turns. */
export async function runRounds(peers, load, times, figures) {
  for (let round = 0; round < times; round += 1) for (const peer of peers) note(figures, peer, await load(peer));
}

const spread = (values) =>
  values.length === 1 ? `${values[0]}` : `${median(values)} (${Math.min(...values)} to ${Math.max(...values)})`;

export function printFigures(figures, print) {
  for (const [name, byPeer] of Object.entries(figures))
    print(
      `${name}: ${Object.entries(byPeer)
        .map(([peer, values]) => `${peer} ${spread(values)}`)
        .join(', ')}`,
    );
}
