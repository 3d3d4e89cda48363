// Gives a broker of a running cluster a second log directory.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cluster } from './cluster.ts';

const RESTART_MS = 60_000;

/** Restarts broker `id` with `directory` as its second log directory. Returns the path of its first one. */
export async function addLogDirectory(cluster: Cluster, id: number, directory: string) {
  const first = join(cluster.data, `broker-${id}`);
  const file = `${first}.properties`;
  const without = readFileSync(file, 'utf8').replace(/^log\.dirs=.*$/m, '');
  writeFileSync(file, `${without}\nlog.dirs=${first},${directory}\n`);
  await cluster.terminate('broker', id, RESTART_MS);
  cluster.restart('broker', id);
  await cluster.isReady('broker', id, RESTART_MS);
  return first;
}
