import { join } from 'node:path';
import { batchesIn, flip, HEADER_BYTES } from '../harness/bit-rot/segment-bytes.ts';
import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { runMilena } from '../harness/cluster.ts';
import { adminCalls, consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole } from '../harness/console/console-tab.ts';
import { tableRow } from '../harness/console/table-row.ts';
import { expect } from '../harness/process.ts';

export const title = 'the web console discards corrupt records that no replica has, after a preview and a confirmation';
export const needs = ['chromium', 'kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1 });
  try {
    const [id] = cluster.ids('broker');
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
    const verify = () => runMilena(['topic', 'verify', 'orders', '--admin-server', gateway], { anyExit: true });
    const admin = adminCalls(consoleUrl(cluster));
    await admin('TopicService/CreateTopic', { topic: { name: 'topics/orders', partitionCount: 1 } });
    for (const value of ['lost', 'intact']) await produceLines(cluster.bootstrap, 'orders', `${value}\n`);
    flip(batchesIn(join(cluster.data, `broker-${id}`, 'orders-0'))[0]!, HEADER_BYTES + 6, 1);
    expect((await verify()).code === 4, 'verify did not find the corruption');
    await withBrowser(async (browser) => {
      const { page, visit, check, openDialog } = await openConsole(browser, consoleUrl(cluster));
      await visit('/');
      // This gateway has no `admin.docs.url`, so the finding's help is in its own copy of the manual.
      await visit(`/${await page.getByRole('link', { name: 'Read more' }).first().getAttribute('href')}`);
      await page.locator('#REPLICA_UNREPAIRABLE:target').waitFor();
      await visit('/');
      const dialog = await openDialog('Discard corrupt records');
      const submit = dialog.locator('button[type=submit]');
      await dialog.getByLabel('to confirm').fill('orders-0');
      expect(await submit.isDisabled(), 'the records can be discarded without a preview');
      await dialog.getByRole('button', { name: 'Preview' }).click();
      await tableRow(dialog, [`${id}`, '0 to 0', '0 to 0']).waitFor();
      await check();
      expect((await verify()).code === 4, 'the preview discarded the records');
      await submit.click();
      await page.getByText('The cluster is healthy').waitFor();
      await check();
    });
    expect((await verify()).code === 0, 'the partition is still corrupt');
    note('discarded one batch of orders-0');
  } finally {
    await cluster.stop();
  }
}
