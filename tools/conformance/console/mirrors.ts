import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { tableRow } from '../harness/console/table-row.ts';
import { OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { startMilenaSource } from '../harness/mirror/milena-source.ts';

export const title =
  'the web console shows a link and a stopped partition, and pauses, truncates, promotes, fails over and deletes';
export const needs = ['chromium', 'kcat'];
export const tier = 'affected';
export const timeoutMs = 300_000;

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1, set: ['mirror.sync.interval.ms=500'] });
  let mirror;
  try {
    mirror = await startMilenaSource(new OperatedCluster(cluster), { brokers: 2 });
    await mirror.createLink();
    for (const topic of ['orders', 'payments']) await mirror.createMirroredTopic(topic);
    await mirror.loseRecords('orders', 3);
    await mirror.source.produce('orders', 2);
    await withBrowser(async (browser) => operate(await openConsole(browser, consoleUrl(cluster))));
  } finally {
    await mirror?.stop();
    await cluster.stop();
  }
}

async function operate({ page, visit, check, openDialog, submitDialog }: ConsoleTab) {
  const act = async (label: string, name?: string, finding?: string) => {
    const dialog = await openDialog(label);
    if (finding !== undefined) await dialog.getByLabel(`Accept ${finding}`).check();
    if (name !== undefined) await dialog.getByLabel(`Type “${name}” to confirm`).fill(name);
    await submitDialog();
  };
  const follow = (name: string) => page.getByRole('main').getByRole('link', { name }).first().click();

  await visit('/mirrors');
  await tableRow(page, ['prod', /active\s+1 failing topic/]).waitFor();
  await visit('/');
  await follow('Link prod');
  await tableRow(page, ['orders', /mirroring\s+1 stopped/]).waitFor();
  await tableRow(page, ['payments', 'mirroring', '1', '0']).waitFor();
  await check();

  await visit('/topics/orders');
  await follow('read-only mirror');
  await tableRow(page, ['0', '1', '8', '8', '7', '2']).getByText('stopped', { exact: true }).waitFor();
  await check();
  await act('Truncate and resume', 'orders');
  await tableRow(page, ['0', '1', '7', '7', '7', '0']).getByText('The mirror deleted 3 offsets').waitFor();
  await act('Promote', 'orders', 'DURABILITY_REDUCED');
  await page.getByText('promoted', { exact: true }).waitFor();

  await visit('/mirrors/prod?order=lag+desc');
  await act('Pause');
  await tableRow(page, ['payments', 'paused']).waitFor();
  await act('Resume');
  await tableRow(page, ['payments', 'mirroring']).waitFor();
  await act('Fail over', 'prod');
  await tableRow(page, ['payments', 'failed over']).waitFor();
  await tableRow(page, ['orders', 'promoted']).waitFor();
  await act('Delete link', 'prod');
  await page.getByText('There is no link.').waitFor();
}
