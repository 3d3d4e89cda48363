import { deepStrictEqual, equal, match } from 'node:assert/strict';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { ClusterOptions, Cluster } from '../harness/cluster.ts';
import { label, OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { administer } from '../harness/tiered-storage/restore.ts';
import { takeColdBackup, untilStoreState } from '../harness/tiered-storage/store-operator.ts';
import { startDirectoryStore, waitForDeletions, type TestStore } from '../harness/tiered-storage/test-store.ts';
import {
  appendNumbered,
  createTieredTopic,
  expectNumbered,
  untilTiered,
} from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  "a cold backup that is started on the original's store only reads, also in a drill, until an operator takes the store over";
export const needs = ['kcat'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const EXPIRED = 'orders';
const DELETED = 'payments';
const BACKUP_END = 3_000;
/** So many uploads follow the backup that the original deletes the manifest which the backup refers to. */
const ORIGINAL_END = 9_000;

async function appendTiered({ cluster }: OperatedCluster, topic: string, { from, end }: { from: number; end: number }) {
  await appendNumbered(cluster, topic, { from, count: end - from });
  await untilTiered(cluster, topic);
}

async function segmentKeys(store: TestStore) {
  return (await store.objects('topics/')).map(({ key }) => key).filter((key) => key.endsWith('.log'));
}

async function expectRetained(store: TestStore, keys: readonly string[]) {
  const remaining = await segmentKeys(store);
  const { length } = keys.filter((key) => !remaining.includes(key));
  equal(length, 0, `the copy has deleted ${length} of the original's ${keys.length} segments`);
}

/** Lets all records of one topic expire, and deletes the other. */
async function discardRecords(operated: OperatedCluster) {
  await operated.milena(['config', 'set', 'topic', EXPIRED, 'retention.ms=1']);
  await operated.milena(['topic', 'delete', DELETED]);
  await waitForDeletions();
}

async function expectRejected({ cluster }: OperatedCluster, args: string[], reason: RegExp) {
  const { code, stderr } = await administer(cluster, args, { anyExit: true });
  equal(code, 1, `milena ${args.join(' ')} exited with ${code}: ${stderr}`);
  match(stderr, reason);
}

/** The copy replaces the stopped original, and continues from the end of the backup. */
async function takeOver(copy: OperatedCluster, store: TestStore) {
  const before = await segmentKeys(store);
  match(await copy.milena(['cluster', 'take-over-store', '--dry-run']), /nothing was changed/);
  await untilStoreState(copy, 'DIVERGED');
  await copy.milena(['cluster', 'take-over-store']);
  equal((await untilStoreState(copy, 'AVAILABLE')).retentionPaused, true);
  match(await copy.milena(['topic', 'rebuild-manifest', EXPIRED, '--dry-run']), /^0 +would be rebuilt +0-/m);
  match(await copy.milena(['topic', 'rebuild-manifest', EXPIRED]), /^0 +rebuilt +0-/m);

  match(await copy.milena(['cluster', 'resume-retention', '--dry-run']), new RegExp(`^${EXPIRED} +[1-9]`, 'm'));
  await expectRejected(copy, ['cluster', 'resume-retention'], /--delete-expired/);
  await copy.milena(['config', 'set', 'topic', EXPIRED, 'retention.ms=-1']);
  match(await copy.milena(['cluster', 'resume-retention']), /Retention is resumed/);
  await appendTiered(copy, EXPIRED, { from: BACKUP_END, end: 2 * BACKUP_END });
  await copy.untilFindings(
    'only unexplained objects',
    (findings) => `${findings.map(label)}` === 'UNEXPLAINED_OBJECTS',
  );
  await waitForDeletions();
  await expectNumbered(copy.cluster, EXPIRED, { from: 0, end: 2 * BACKUP_END });
  await expectRetained(store, before);
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const store = startDirectoryStore();
  const clusters: Cluster[] = [];
  const start = async (options: ClusterOptions) => {
    clusters.push(await startCluster(store.clusterOptions({ controllers: 1, brokers: 1, gateways: 1, ...options })));
    return new OperatedCluster(clusters.at(-1)!);
  };
  try {
    const first = await start({});
    for (const topic of [EXPIRED, DELETED]) {
      await createTieredTopic(first.cluster, topic);
      await appendTiered(first, topic, { from: 0, end: BACKUP_END });
    }
    const backup = await takeColdBackup(first);
    // The original continues on other ports, as if in another network. The copy's broker would otherwise reach its controller.
    const original = await start({ data: await takeColdBackup(first) });
    await appendTiered(original, EXPIRED, { from: BACKUP_END, end: ORIGINAL_END });

    const uploaded = await segmentKeys(store);
    const copy = await start({ data: backup });
    await discardRecords(copy);
    await expectRetained(store, uploaded);
    await expectNumbered(original.cluster, EXPIRED, { from: 0, end: ORIGINAL_END });
    await expectNumbered(original.cluster, DELETED, { from: 0, end: BACKUP_END });
    await untilStoreState(copy, 'DIVERGED');
    await untilStoreState(original, 'AVAILABLE');
    await expectNumbered(copy.cluster, EXPIRED, { from: 0, end: BACKUP_END });
    await expectRejected(copy, ['cluster', 'take-over-store'], /Another cluster is running/);

    // Without the read-only mode, this copy would become the owner: it is up to date, and the original is stopped.
    const latest = await takeColdBackup(original);
    const objects = await store.objects();
    const drill = await start({ data: latest, set: ['remote.log.storage.read.only=true'] });
    await discardRecords(drill);
    await untilStoreState(drill, 'READ_ONLY');
    await expectNumbered(drill.cluster, EXPIRED, { from: 0, end: ORIGINAL_END });
    await drill.cluster.stop();
    deepStrictEqual(await store.objects(), objects);

    await takeOver(copy, store);
  } finally {
    for (const cluster of clusters) await cluster.stop();
    await store.stop();
  }
}
