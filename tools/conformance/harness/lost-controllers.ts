// Helpers for cases in which all controllers lose their disks while the brokers keep running.
import { renameSync, rmSync } from 'node:fs';
import type { ProcessRole } from '@milena/model';
import { produce, readAll } from './clients/kcat.ts';
import { createTopic, type Cluster } from './cluster.ts';
import { expect, until } from './process.ts';
import { readProperties } from './properties.ts';
import { fetchFrom } from './secured/client-security.ts';

/** Generous, because several processes start at once. */
export const WAIT_MS = 60_000;

const directoryOf = (cluster: Cluster, id: number) => readProperties(cluster.configFile('controller', id))['log.dirs']!;

/** Kills the controllers, and deletes their log directories. */
export async function eraseControllers(cluster: Cluster) {
  for (const id of cluster.ids('controller')) {
    if (cluster.isAlive('controller', id)) await cluster.kill9('controller', id);
    rmSync(directoryOf(cluster, id), { recursive: true, force: true });
  }
}

/** Kills the controllers and moves their log directories away. Returns a function that starts them on those again. */
export async function unmountControllers(cluster: Cluster) {
  const ids = cluster.ids('controller');
  for (const id of ids) await cluster.kill9('controller', id);
  for (const id of ids) renameSync(directoryOf(cluster, id), `${directoryOf(cluster, id)}.lost`);
  return async () => {
    await eraseControllers(cluster);
    for (const id of ids) renameSync(`${directoryOf(cluster, id)}.lost`, directoryOf(cluster, id));
    for (const id of ids) cluster.restart('controller', id);
  };
}

/** Waits until a node's /readyz page matches `pattern`. */
export async function untilNotReady(cluster: Cluster, role: ProcessRole, id: number, pattern: RegExp) {
  let page = '';
  await until(`/readyz of ${role} ${id} to match ${pattern}`, WAIT_MS, async () => {
    expect(cluster.isAlive(role, id), `${role} ${id} has exited`);
    const response = await fetchFrom(cluster.monitor(role, id), '/readyz').catch(() => undefined);
    page = (await response?.text()) ?? '';
    return pattern.test(page);
  }).catch((error: Error) => {
    throw new Error(`${error.message}; the page says: ${page}`);
  });
}

/** Creates a topic on all brokers. Returns a check that writes one more record, and reads all records back. */
export async function startServingCheck(cluster: Cluster) {
  await createTopic(cluster.bootstrap, 'orders', { replicas: cluster.ids('broker').length });
  let written = 0;
  const check = async (when: string) => {
    // Without idempotence, because a broker needs a controller for its first block of producer ids.
    await produce(cluster.bootstrap, 'orders', `${written++}\n`, { settings: ['acks=all'] });
    const { length } = await readAll(cluster.bootstrap, 'orders', { timeoutMs: WAIT_MS });
    expect(length === written, `${when}: read ${length} of ${written} records`);
  };
  await check('before the loss');
  return check;
}
