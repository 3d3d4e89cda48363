import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import type { Cluster } from '../harness/cluster.ts';
import { consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { tableRow } from '../harness/console/table-row.ts';
import { startS3Store, type S3Store } from '../harness/tiered-storage/test-store.ts';

export const title =
  'the web console creates a tiered topic, shows its remote log, and names a store that denies access';
export const needs = ['chromium', 'kcat', 'seaweedfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

export async function run(_note: Note, { startCluster }: CaseContext) {
  const store = await startS3Store();
  try {
    const cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 1, gateways: 1 }));
    try {
      await withBrowser(async (browser) => operate(await openConsole(browser, consoleUrl(cluster)), cluster, store));
    } finally {
      await cluster.stop();
    }
  } finally {
    await store.stop();
  }
}

async function operate(
  { page, visit, check, openDialog, submitDialog }: ConsoleTab,
  { bootstrap }: Cluster,
  { proxy }: S3Store,
) {
  const fillArchive = () => produceLines(bootstrap, 'archive', (stdin) => stdin.end('record\n'.repeat(100)));
  await visit('/topics');
  const dialog = await openDialog('Create topic');
  await dialog.getByLabel('Name').fill('archive');
  await dialog.getByLabel('Partitions').fill('1');
  await dialog.getByLabel('Tiered storage').check();
  await dialog.getByLabel('Local retention').fill('2h');
  await dialog.getByLabel('Configs').fill('remote.upload.interval.ms=1s');
  await submitDialog();
  await fillArchive();
  await page.getByRole('link', { name: 'Tiered storage' }).click();
  await tableRow(page, ['0', 'up to date', '', '0–99']).waitFor();
  await page.getByText('within the local retention (local.retention.ms: 2h)').waitFor();

  proxy.fault = 'denied';
  await fillArchive();
  await tableRow(page, ['0', 'blocked', '', '0–99']).waitFor();
  await page.getByText('because the object store denies access').waitFor();
  await check();
  await visit('/brokers/tiered-storage');
  await tableRow(page, [/1/, 'denied']).waitFor();
  await page.getByText('Newest recovery point').waitFor();
  proxy.fault = undefined;
  await tableRow(page, [/1/, 'available']).waitFor();
}
