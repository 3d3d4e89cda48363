import { readFile } from 'node:fs/promises';
import type { Locator, Page } from 'playwright-core';
import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { adminCalls, consoleUrl, type HttpAdminCall } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { expect } from '../harness/process.ts';

export const title =
  'the web console sends a form once, exports every record, searches before a time, and shows time zones';
export const needs = ['chromium'];
export const clusterKinds = ['quorum', 'secured'];
export const gateClusterKinds = ['quorum'];
export const tier = 'affected';
export const timeoutMs = 180_000;

/** More than the browser holds, and more than a page of the admin API. */
const RECORDS = 1_200;
const FIRST_MS = Date.UTC(2100, 0, 1, 12);

type Steps = ConsoleTab & { admin: HttpAdminCall };

/** Returns a function that counts the requests to a method, once the browser has sent all that were due. */
function requestsTo(page: Page, method: string) {
  let count = 0;
  page.on('request', (request) => (count += Number(request.url().endsWith(`/${method}`))));
  return async () => {
    await page.evaluate("fetch('healthz').then(({ ok }) => ok)");
    return count;
  };
}

/** A double click whose second click comes after `between`, at the same place. */
async function slowDoubleClick(page: Page, button: Locator, between: () => Promise<unknown>) {
  await button.click();
  await between();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
}

async function sendOnce({ page, visit, openDialog }: Steps) {
  const produced = requestsTo(page, 'ProduceRecords');
  await visit('/topics/once');
  const dialog = page.getByRole('dialog');
  const submit = dialog.locator('button[type=submit]');
  const result = dialog.getByText('The record is in partition');
  const gestures: Record<string, () => Promise<unknown>> = {
    'two clicks before a render': () =>
      page.evaluate("for (const _ of [1, 2]) document.querySelector('[role=dialog] [type=submit]').click()"),
    'a double click': () => submit.dblclick(),
    'a slow double click': () => slowDoubleClick(page, submit, () => result.waitFor()),
    'Enter until the form is open again': async () => {
      await page.keyboard.press('Enter');
      await result.waitFor();
      await page.keyboard.press('Enter');
      await page.locator('button[data-focused]', { hasText: 'Produce' }).waitFor();
      await page.keyboard.press('Enter');
      await dialog.locator('input:focus').waitFor();
      await page.keyboard.press('Enter');
    },
  };
  for (const [name, gesture] of Object.entries(gestures)) {
    const before = await produced();
    await (await openDialog('Produce')).getByRole('textbox', { name: 'Key', exact: true }).fill(name);
    await gesture();
    await page.getByRole('gridcell', { name, includeHidden: true }).first().waitFor();
    const count = (await produced()) - before;
    expect(count === 1, `${name} sent ${count} requests`);
    await dialog.getByRole('button', { name: 'Close' }).click();
  }
}

/** The change may have been made although its call failed. */
async function sendOnceAfterFailure({ page, visit, openDialog, withFailedRequests }: Steps) {
  const produced = requestsTo(page, 'ProduceRecords');
  const json = { code: 'unknown', message: 'the outcome is unknown' };
  await page.route('**/ProduceRecords', (route) => route.fulfill({ status: 500, json }));
  await visit('/topics/once');
  await withFailedRequests(async () => {
    const dialog = await openDialog('Produce');
    const submit = dialog.locator('button[type=submit]');
    const failure = () => dialog.locator(':focus', { hasText: json.message }).waitFor();
    await dialog.getByRole('textbox', { name: 'Key', exact: true }).fill('key');
    await page.keyboard.press('Enter');
    await failure();
    await page.keyboard.press('Enter');
    expect((await produced()) === 1, 'Enter repeated a failed request');
    await slowDoubleClick(page, submit, () => failure().then(() => submit.hover()));
    expect((await produced()) === 2, 'a double click did not repeat a failed request exactly once');
  });
  await page.unrouteAll();
}

async function exported(page: Page, button: string) {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: button }).click()]);
  return (await readFile(await file.path(), 'utf8')).trim().split('\n');
}

async function exportAll({ page, visit, check }: Steps) {
  await visit('/topics/many');
  await page.getByText('500 records, newest first.').waitFor();
  const lines = await exported(page, 'Export JSON lines');
  expect(new Set(lines).size === RECORDS && lines.length === RECORDS, `exported ${lines.length} records`);
  await visit('/topics/many?q=odd');
  const rows = await exported(page, 'Export CSV');
  expect(rows.length === 1 + RECORDS / 2, `exported ${rows.length} lines of a search`);

  await visit('/topics/many?values=int64&q=odd');
  await page.getByRole('button', { name: 'Export CSV' }).click();
  await page.getByRole('dialog').getByText('The export is incomplete').waitFor();
  await check();
  await exported(page, 'Save the incomplete file');
}

async function searchBefore({ page, visit }: Steps) {
  for (const limit of [`before-time&time=${new Date(FIRST_MS + 10_000).toISOString()}`, 'before-offset&offset=5']) {
    await visit(`/topics/many?from=${limit}`);
    await page.getByLabel('Search records').fill('odd');
    const status = await page.getByText('The search is complete').innerText();
    expect(status.startsWith('5 matches in 10 records'), `a search with ${limit} shows: ${status}`);
    expect(limit.startsWith(await page.getByLabel('Start').inputValue()), `the search changed ${limit}`);
  }
}

async function timeZones({ page, visit, openDialog }: Steps) {
  await visit(`/topics/many?from=time&time=${new Date(FIRST_MS).toISOString()}`);
  await page.getByRole('gridcell', { name: '2100-01-01 04:00:00.000 UTC-08:00' }).waitFor();
  await page.getByText('UTC-08:00', { exact: true }).waitFor();
  const dialog = await openDialog('Delete records');
  await dialog.getByLabel('Time', { exact: true }).fill('2100-07-01T12:00');
  await dialog.getByText('In your time zone, UTC-07:00.').waitFor();
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1 });
  try {
    const admin = adminCalls(consoleUrl(cluster));
    const configs = { 'message.timestamp.after.max.ms': `${FIRST_MS}` };
    for (const name of ['topics/once', 'topics/many'])
      await admin('TopicService/CreateTopic', { topic: { name, partitionCount: 2, configs } });
    const records = Array.from({ length: RECORDS }, (_, index) => ({
      partitionIndex: index % 2,
      value: index % 2 === 0 ? 'even' : 'odd',
      time: new Date(FIRST_MS + index * 1_000).toISOString(),
    }));
    await admin('RecordService/ProduceRecords', { parent: 'topics/many', records });
    await withBrowser(async (browser) => {
      const failures: string[] = [];
      for (const steps of [sendOnce, sendOnceAfterFailure, exportAll, searchBefore, timeZones]) {
        const tab = await openConsole(browser, consoleUrl(cluster), { timezoneId: 'America/Los_Angeles' });
        await steps({ ...tab, admin }).then(
          () => note(`${steps.name}: passed`),
          (error: unknown) => failures.push(`${steps.name}: ${error instanceof Error ? error.message : error}`),
        );
        await tab.page.close();
      }
      expect(failures.length === 0, failures.join('\n'));
    });
  } finally {
    await cluster.stop();
  }
}
