import { globSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { startArchiveCluster } from '../harness/archive-cluster.ts';
import { buildArchives, buildArchivesOf, unpackArchives, type Release } from '../harness/archives.ts';
import type { Note } from '../harness/case-context.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad, type Load } from '../harness/clients/load.ts';
import type { Cluster } from '../harness/cluster.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { ARCHIVES } from '../harness/stored-data/archives.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  'no record or schema is lost or fails while each node is upgraded from the archives of the newest commit with stored data, and downgraded again';
export const needs = ['kcat', 'python'];
export const tier = 'full';
export const timeoutMs = 1_800_000;
export const covers = ['proto/', 'tools/release/'];

/** The case fails if this revision cannot build archives: an upgrade that was not tested must not look like a pass. */
const PREVIOUS = process.env.MILENA_UPGRADE_FROM ?? Object.keys(ARCHIVES).at(-1)!;
const topic = 'upgrade';
const partitions = 6;
const WITHIN_MS = 120_000;
/** Each version must read the snapshots and the objects that the other has written. */
const STORING = [
  'metadata.log.max.snapshot.interval.ms=5000',
  'remote.log.storage.system.enable=true',
  'remote.log.manager.task.interval.ms=2000',
  'log.retention.check.interval.ms=2000',
];
const TIERED = ['remote.storage.enable=true', 'segment.ms=10000', 'local.retention.ms=1'];

/** Waits until the next node may stop: all ISRs are complete, all voters have caught up, and records are acknowledged. */
async function untilRecovered(cluster: Cluster, load: Load) {
  for (const id of cluster.ids('broker')) await cluster.inEveryIsr(topic, id, WITHIN_MS);
  // The monitoring endpoint, unlike the admin API, is the same in both versions.
  for (const id of cluster.ids('controller')) {
    await until(`controller ${id} to catch up`, WITHIN_MS, async () => {
      const url = `http://${cluster.monitor('controller', id)}/readyz?isr=true`;
      return (await fetch(url).catch(() => undefined))?.status === 200;
    });
  }
  const before = load.rows().length;
  await until('more acknowledgements', WITHIN_MS, () => load.rows().length > before + 100);
}

async function createTopicWithRelease(
  cluster: Cluster,
  release: Release,
  name: string,
  configs: readonly string[] = [],
) {
  const settings = ['--partitions', `${partitions}`, '--replication-factor', '3'];
  for (const config of ['min.insync.replicas=2', ...configs]) settings.push('--config', config);
  await runCommand(release.cli!.command, ['topic', 'create', name, ...settings, '-b', cluster.bootstrap]);
}

/** Registers a new schema at each registry, and checks that every registry returns all schemas in `ids`, a map by id. */
async function registerSchemas(cluster: Cluster, ids: Map<number, string>) {
  const registries = cluster.ids('registry').map((id) => registryCalls(cluster, id));
  for (const call of registries) {
    const name = `Schema${ids.size}`;
    const schema = JSON.stringify({ type: 'record', name, fields: [] });
    const { status, body } = await call<{ id: number }>('POST', `/subjects/${name}/versions`, { schema });
    expect(status === 200 && !ids.has(body.id), `registering ${name} returned ${JSON.stringify(body)}`);
    ids.set(body.id, name);
  }
  for (const call of registries) {
    for (const [id, name] of ids) {
      const { body } = await call<{ schema?: string }>('GET', `/schemas/ids/${id}`);
      expect(body.schema?.includes(`"${name}"`), `schema ${id} is not ${name}: ${JSON.stringify(body)}`);
    }
  }
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-upgrade');
  const at = (name: string) => join(directory, name);
  let started;
  let load;
  try {
    note(`previous version: ${PREVIOUS} (${await buildArchivesOf(PREVIOUS, at('previous'))})`);
    await buildArchives(at('current'));
    const previous = await unpackArchives(at('previous'), at('previous'));
    const current = await unpackArchives(at('current'), at('current'));
    for (const name of ['data', 'bucket']) mkdirSync(at(name));
    const settings = [...STORING, `remote.log.storage.url=file://${at('bucket')}`];
    const uploads = () => globSync('topics/*/*/*.index', { cwd: at('bucket') }).length;
    const counts = { controller: 3, broker: 3, gateway: 1, zookeeper: 1, registry: 2 };
    started = await startArchiveCluster({ release: previous, counts, directory: at('data'), settings });
    const { cluster, switchTo } = started;
    await createTopicWithRelease(cluster, previous, topic, TIERED);
    load = await startLoad({ bootstrap: cluster.bootstrap, topic, partitions, rate: 200, directory });
    await untilRecovered(cluster, load);
    const schemaIds = new Map<number, string>();
    await registerSchemas(cluster, schemaIds);
    const roles: ProcessRole[] = ['controller', 'broker', 'gateway', 'zookeeper', 'registry'];
    const directions = [
      { name: 'upgrade', release: current, order: roles },
      { name: 'downgrade', release: previous, order: roles.toReversed() },
    ];
    for (const { name, release, order } of directions) {
      const startedMs = performance.now();
      for (const role of order) {
        for (const id of cluster.ids(role)) {
          await switchTo(release, role, id);
          await untilRecovered(cluster, load);
          await registerSchemas(cluster, schemaIds);
        }
        // Metadata that is written by this mix of versions must be readable by all later ones.
        await createTopicWithRelease(cluster, release, `${name}-${role}`);
      }
      const before = uploads();
      await until(`uploads after the ${name}`, WITHIN_MS, () => uploads() > before);
      note(`${name} of 10 nodes: ${((performance.now() - startedMs) / 1000).toFixed(0)} s`);
    }
    const rows = await load.stop();
    const failed = rows.filter(({ error }) => error !== undefined);
    expect(failed.length === 0, `${failed.length} records failed, the first with ${failed[0]?.error}`);
    note(verifyLoad(rows, await readAll(cluster.bootstrap, topic)));
  } finally {
    load?.kill();
    await started?.cluster.stop();
  }
}
