import { deepStrictEqual, equal, match } from 'node:assert/strict';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { until } from '../harness/process.ts';
import { administer, BACKUP_KEY, populateAndBackUp, restore, restoredEnds } from '../harness/tiered-storage/restore.ts';
import { DEFAULT_BACKUP, startS3Store } from '../harness/tiered-storage/test-store.ts';
import {
  appendNumbered,
  createTieredTopic,
  expectNumbered,
  untilTiered,
} from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'milena restore copies a running cluster, resumes after its broker is killed, and leaves the source unchanged';
export const needs = ['kcat', 'seaweedfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['tools/conformance/harness/tiered-storage/'];

const TOPIC = 'orders';
const SHAPE = { controllers: 1, gateways: 1, registries: 1 };

export async function run(note: Note, { startCluster }: CaseContext) {
  const store = await startS3Store({ isProxied: false });
  let source, staging;
  try {
    source = await startCluster(store.clusterOptions({ ...SHAPE, brokers: 2, set: [BACKUP_KEY, ...DEFAULT_BACKUP] }));
    // On secured clusters, this holds the credentials of the cluster that was started last.
    const asSource = { ...process.env };
    await createTieredTopic(source, TOPIC);
    await appendNumbered(source, TOPIC, { from: 0, count: 6_000 });
    await untilTiered(source, TOPIC);
    const verifyRestored = await populateAndBackUp(source, TOPIC);
    const stableObjects = async () => (await store.objects()).filter(({ key }) => /\.(log|index|json)$/.test(key));
    const before = await stableObjects();

    const set = [
      BACKUP_KEY,
      `remote.log.restore.url=${store.url()}`,
      `remote.log.storage.s3.endpoint=${store.proxy.endpoint}`,
    ];
    staging = await startCluster(store.clusterOptions({ ...SHAPE, brokers: 1, prefix: 'staging', set }));
    const accesses = new Set<string>();
    let copies = 0;
    store.proxy.fault = ({ operation, path }) => {
      if (path.includes('/cluster/')) accesses.add(`${operation}${/\.log(\?|$)/.test(path) ? ' of a segment' : ''}`);
      return operation === 'copy' && ++copies === 4 ? 'hang' : undefined;
    };
    const { stdout, stderr } = await administer(staging, ['restore', '--dry-run']);
    match(stdout, /^orders +1 +1 +\d{4} +[\d.]+ \w+ +- +\d{4}-/m);
    match(stdout, /^untiered .*EMPTY/m);
    match(stdout, /^Recovery point: \d{4}-.*\nMetadata as of \d{4}-/m);
    match(stdout, /^Schemas as of \d{4}-/m);
    match(stderr, /too few brokers .*orders \(1 instead of 2\)/);
    equal(copies, 0);

    const interrupted = administer(staging, ['restore'], { anyExit: true });
    await until('a copy to hang', 60_000, () => copies >= 4);
    const brokerId = staging.ids('broker')[0]!;
    await staging.kill9('broker', brokerId);
    equal((await interrupted).code, 1);
    match((await interrupted).stderr, /run the same command again to resume it/);
    staging.restart('broker', brokerId);
    await staging.isReady('broker', brokerId, 60_000);
    const report = await restore(staging);
    const end = restoredEnds(report, TOPIC)[0]!;
    equal(end, 6_000);
    note(`copied ${end} records with ${copies} requests`);
    deepStrictEqual([...accesses], ['get']);
    deepStrictEqual(await stableObjects(), before);

    const asStaging = { ...process.env };
    Object.assign(process.env, asSource);
    await expectNumbered(source, TOPIC, { from: 0, end: 6_000 });
    await administer(source, ['topic', 'delete', TOPIC]);
    await administer(source, ['backup', 'purge', TOPIC]);
    deepStrictEqual(await store.objects('topics/'), []);
    Object.assign(process.env, asStaging);
    await expectNumbered(staging, TOPIC, { from: 0, end });
    await verifyRestored(staging, report, end);
  } finally {
    await Promise.all([source?.stop(), staging?.stop()]);
    await store.stop();
  }
}
