import { deepStrictEqual, equal, match } from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produce, readTable } from '../harness/clients/kcat.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { expect, run as runCommand } from '../harness/process.ts';
import { administer, backUp, BACKUP_KEY } from '../harness/tiered-storage/restore.ts';
import {
  DEFAULT_BACKUP,
  startDirectoryStore,
  waitForDeletions,
  type TestStore,
} from '../harness/tiered-storage/test-store.ts';
import { appendNumbered, createTieredTopic, expectNumbered } from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'with the default backup interval, a tiered and a compacted topic are restored under their own or another name, verified and purged';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const covers = ['tools/conformance/harness/tiered-storage/'];

const TIERED = 'orders';
const COMPACTED = 'customers';
const GROUP = 'billing';
const FIRST_END = 1_500;
const SECOND_END = 3_000;

const milena = async (cluster: Cluster, ...args: string[]) => (await administer(cluster, args)).stdout;

async function expectFailure(cluster: Cluster, args: string[], { code, reason }: { code: number; reason: RegExp }) {
  const result = await administer(cluster, args, { anyExit: true });
  equal(result.code, code, `milena ${args.join(' ')} exited with ${result.code}: ${result.stderr}`);
  match(`${result.stdout}${result.stderr}`, reason);
}

/** Writes `KEY:VALUE` lines. An empty value is a tombstone. */
const writeTable = ({ bootstrap }: Cluster, ...lines: string[]) =>
  produce(bootstrap, COMPACTED, `${lines.join('\n')}\n`, { flags: ['-K', ':', '-Z'] });

/** Makes two recovery points. Returns a time between them, and the compacted topic at each. */
async function populate(cluster: Cluster) {
  await createTieredTopic(cluster, TIERED);
  await createTopic(cluster.bootstrap, COMPACTED, { partitions: 1, configs: ['cleanup.policy=compact'] });
  await createTopic(cluster.bootstrap, 'clicks', { partitions: 1 });
  await appendNumbered(cluster, TIERED, { from: 0, count: FIRST_END });
  await writeTable(cluster, 'ada:1', 'bob:1');
  const firstTable = await readTable(cluster.bootstrap, COMPACTED);
  await backUp(cluster);
  const between = new Date().toISOString();
  await appendNumbered(cluster, TIERED, { from: FIRST_END, count: SECOND_END - FIRST_END });
  await writeTable(cluster, 'ada:2', 'bob:', 'eve:1');
  await milena(cluster, 'group', 'reset-offsets', GROUP, TIERED, '--to', '2000');
  await backUp(cluster);
  return { between, firstTable, table: await readTable(cluster.bootstrap, COMPACTED) };
}

type Written = Awaited<ReturnType<typeof populate>>;

async function restoreBesideOriginal(cluster: Cluster, { between, firstTable }: Written) {
  await expectFailure(cluster, ['topic', 'restore', TIERED], { code: 1, reason: /exists/ });
  for (const topic of [TIERED, COMPACTED])
    await milena(cluster, 'topic', 'restore', topic, '--as', `${topic}-earlier`, '--as-of', between);
  await expectNumbered(cluster, `${TIERED}-earlier`, { from: 0, end: FIRST_END });
  deepStrictEqual(await readTable(cluster.bootstrap, `${COMPACTED}-earlier`), firstTable);
  await expectNumbered(cluster, TIERED, { from: 0, end: SECOND_END });
}

async function restoreDeleted(cluster: Cluster, { table }: Written) {
  await milena(cluster, 'topic', 'delete', TIERED, COMPACTED);
  await backUp(cluster);
  await waitForDeletions();
  match(await milena(cluster, 'backup', 'status'), new RegExp(`deleted[^]*${COMPACTED}[^]*${TIERED}`, 'i'));
  for (const topic of [TIERED, COMPACTED]) await milena(cluster, 'topic', 'restore', topic);
  await appendNumbered(cluster, TIERED, { from: SECOND_END, count: 10 });
  await expectNumbered(cluster, TIERED, { from: 0, end: SECOND_END + 10 });
  await writeTable(cluster, 'bob:3');
  deepStrictEqual(await readTable(cluster.bootstrap, COMPACTED), [...table, [table.length, 'bob', '3']]);
  const consume = ['-C', '-b', cluster.bootstrap, '-t', TIERED, '-p', '0', '-o', 'stored', '-c', '1', '-f', '%o'];
  const settings = ['-X', `group.id=${GROUP}`, '-X', 'auto.offset.reset=error'];
  equal((await runCommand('kcat', [...consume, ...settings])).stdout, '2000');
}

/** The keys of the objects that hold records. */
const recordKeys = async (store: TestStore) =>
  [...(await store.objects('topics/')), ...(await store.objects('compacted/'))].map(({ key }) => key);

/** Purges the deleted topics, whose objects are `originals`. The restored topics have the same names. */
async function purge(cluster: Cluster, store: TestStore, originals: readonly string[]) {
  for (const topic of [TIERED, COMPACTED]) await milena(cluster, 'backup', 'purge', topic);
  deepStrictEqual(
    (await recordKeys(store)).filter((key) => originals.includes(key)),
    [],
  );
  await expectFailure(cluster, ['backup', 'purge', `${TIERED}-earlier`], { code: 3, reason: /no deleted topic/ });
  await expectNumbered(cluster, TIERED, { from: 0, end: SECOND_END + 10 });
  await backUp(cluster);
  await milena(cluster, 'backup', 'verify', '--checksums');
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const store = startDirectoryStore();
  let cluster;
  try {
    const set = [BACKUP_KEY, ...DEFAULT_BACKUP];
    cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 2, gateways: 1, set }));
    const written = await populate(cluster);
    const originals = await recordKeys(store);
    match(await milena(cluster, 'backup', 'status'), /clicks.*neither tiered nor compacted/);
    await restoreBesideOriginal(cluster, written);
    await restoreDeleted(cluster, written);
    await purge(cluster, store, originals);

    const segments = await store.objects('compacted/');
    expect(segments.length > 0, 'the restored topics have no backup');
    for (const { key } of segments) rmSync(join(store.directory, 'cluster', key));
    await expectFailure(cluster, ['backup', 'verify'], { code: 4, reason: new RegExp(COMPACTED) });
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
