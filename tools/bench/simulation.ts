// Simulated seconds per real second, by profile, over fixed seeds: one process, a warm-up round, then the median of
// three. Also reports CPU time, which other load affects less than wall-clock time.
// SIMULATION_SEEDS (10): seeds per profile
// SIMULATION_BUNDLE: another bundle of the lib to measure instead
import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../conformance/harness/case-context.ts';
import { root } from '../conformance/harness/cluster.ts';
import { bundleSimulation } from '../sim/bundle-simulation.ts';
import { WORKER_FLAGS } from '../sim/workers.ts';

const seeds = process.env.SIMULATION_SEEDS ?? '10';

export const title = `simulated seconds per second of one process, seeds 1 to ${seeds} of each profile`;

async function bundle() {
  const directory = join(root, 'dist', 'bench');
  mkdirSync(directory, { recursive: true });
  return bundleSimulation(join(directory, 'simulation.cjs'));
}

export async function run(print: Note) {
  const path = process.env.SIMULATION_BUNDLE ?? (await bundle());
  const script = join(import.meta.dirname, 'simulation', 'measure.ts');
  for (const profile of ['quorum', 'controller', 'zookeeper', 'cluster', 'balancing', 'zookeeper-mode', 'migration']) {
    const { stdout, status } = spawnSync(process.execPath, [...WORKER_FLAGS, script, path, profile, seeds], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    if (status !== 0) throw new Error(`simulation ${profile} ended with ${status}`);
    print(`${profile}: ${stdout.trim()}`);
  }
}
