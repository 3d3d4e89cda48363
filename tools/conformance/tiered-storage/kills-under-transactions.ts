import type { Note, CaseContext } from '../harness/case-context.ts';
import { restoreAfterLoss } from '../harness/tiered-storage/restore-after-loss.ts';
import { BACKUP_KEY } from '../harness/tiered-storage/restore.ts';
import { startS3Store } from '../harness/tiered-storage/test-store.ts';
import { transactionsUnderKills } from '../harness/tiered-storage/transactions-under-kills.ts';

export const title =
  'Java and librdkafka read every committed record of a tiered topic once, after kills, and again after a restore';
export const needs = ['kcat', 'python', 'kafkaTools', 'seaweedfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['tools/conformance/harness/tiered-storage/'];

const SMALL = { megabytes: 80, localMegabytes: 4, seconds: 22, storeKills: 1 };

export async function run(note: Note, { startCluster }: CaseContext, size = SMALL) {
  const store = await startS3Store({ isProxied: false });
  let cluster;
  try {
    const set = ['broker.session.timeout.ms=3000', BACKUP_KEY];
    const options = store.clusterOptions({ controllers: 1, gateways: 1, registries: 1, set });
    cluster = await startCluster(options);
    const written = await transactionsUnderKills(note, { cluster, store, ...size });
    await restoreAfterLoss(note, { startCluster, store, options, source: cluster, ...written });
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
