import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Cluster } from '../harness/cluster.ts';
import {
  eraseControllers,
  startServingCheck,
  unmountControllers,
  untilNotReady,
  WAIT_MS,
} from '../harness/lost-controllers.ts';
import { expect } from '../harness/process.ts';
import { readProperties, writeProperties, type Properties } from '../harness/properties.ts';

export const title = 'empty controllers found no cluster beside brokers that have one, whether those run or not';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

/** Longer than the time for which empty controllers listen for the nodes of an existing cluster. */
const FOUNDING_MS = 8_000;

function configure(path: string, keys: Properties) {
  writeProperties(path, { ...readProperties(path), 'storage.auto.format': 'true', ...keys });
}

function startEmptyControllers(cluster: Cluster, keys: Properties) {
  for (const id of cluster.ids('controller')) {
    configure(cluster.configFile('controller', id), { 'controller.quorum.auto.bootstrap': 'true', ...keys });
    cluster.restart('controller', id);
  }
}

async function expectWaiting(cluster: Cluster, reason: RegExp) {
  const ids = cluster.ids('controller');
  for (const id of ids) await untilNotReady(cluster, 'controller', id, reason);
  await delay(FOUNDING_MS);
  const isFormatted = (id: number) =>
    existsSync(join(readProperties(cluster.configFile('controller', id))['log.dirs']!, 'meta.properties'));
  expect(!ids.some(isFormatted), 'the controllers founded a cluster');
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 3, brokers: 2, readyWithinMs: 2 * WAIT_MS });
  const brokers = cluster.ids('broker');
  try {
    const checkServing = await startServingCheck(cluster);
    await unmountControllers(cluster);
    startEmptyControllers(cluster, {});
    await expectWaiting(cluster, /node \d+ has the metadata of cluster/);
    await checkServing('beside empty controllers');

    // Brokers that are down cannot object, so the controllers wait for an empty one, or for all that are listed.
    await eraseControllers(cluster);
    for (const id of brokers) await cluster.kill9('broker', id);
    startEmptyControllers(cluster, {});
    await expectWaiting(cluster, /unformatted from any broker/);
    await eraseControllers(cluster);
    startEmptyControllers(cluster, { 'controller.quorum.auto.bootstrap.brokers': brokers.join() });
    await expectWaiting(cluster, new RegExp(`unformatted from brokers ${brokers.join(', ')}`));

    // With empty brokers, this is a first installation.
    for (const id of brokers) {
      const config = cluster.configFile('broker', id);
      configure(config, {});
      rmSync(readProperties(config)['log.dirs']!, { recursive: true });
      cluster.restart('broker', id);
    }
    for (const id of brokers) await cluster.isReady('broker', id, 2 * WAIT_MS);
  } finally {
    await cluster.stop();
  }
}
