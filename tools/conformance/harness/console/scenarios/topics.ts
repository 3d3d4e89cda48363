// /topics: create a topic, produce, search, tail and export records, change the topic, and delete it.
import { readFile } from 'node:fs/promises';
import { produce } from '../../clients/kcat.ts';
import { expect, run as runCommand } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

const TOPIC = 'console-topics';
const BURST = 30_000;
const JSON_VALUE = '{"id":9007199254740993,"id":1.10,"__proto__":{"note":"needle"}}';
const HTML = '</code><img src=x onerror=alert(1)><script>alert(2)</script><a href="javascript:alert(3)">x</a>';

export async function run(scenario: Scenario) {
  const { page, visit, openDialog, submitDialog } = scenario;
  await visit('/topics');
  const dialog = await openDialog('Create topic');
  await dialog.getByLabel('Name').fill(TOPIC);
  await dialog.getByLabel('Partitions').fill('2');
  await dialog.getByLabel('Replication factor').fill('2');
  await dialog.getByLabel('Configs').fill('retention.bytes=1.5 GiB');
  await submitDialog();
  await page.getByText('There are no records at this position.').waitFor();

  await listTopics(scenario);
  await visit(`/topics/${TOPIC}`);
  await findRecords(scenario);
  await tailAndExport(scenario);
  await tailBurst(scenario);
  await changeTopic(scenario);
  await deleteTopic(scenario);
}

/** The list survives an unknown order in its URL, and a gateway that computes no lag. */
async function listTopics({ page, visit, withFailedRequests }: Scenario) {
  const link = page.getByRole('link', { name: TOPIC });
  const lagColumn = page.getByRole('columnheader', { name: 'Highest lag' });
  await visit(`/topics?q=${TOPIC}&order=no_such_field`);
  await Promise.all([link.waitFor(), lagColumn.waitFor(), page.getByText('1 in total').waitFor()]);
  // A real gateway rejects `include_lag` only in a cluster with very many committed offsets.
  const rejection = { status: 400, json: { code: 'failed_precondition', message: 'Too many offsets.' } };
  await page.route('**/ListTopics', (route) => route.fulfill(rejection), { times: 1 });
  await withFailedRequests(async () => {
    await visit(`/topics?q=${TOPIC}`);
    await link.waitFor();
    expect((await lagColumn.count()) === 0, 'the list has a column for the lag that the gateway did not compute');
  });
}

/** Fills the fields of the form, by label, and produces the record to partition 0. */
async function produceInDialog({ page, openDialog }: Scenario, fields: Record<string, string>) {
  const dialog = await openDialog('Produce');
  for (const [label, text] of Object.entries({ ...fields, Partition: '0' }))
    await dialog.getByLabel(label, { exact: true }).fill(text);
  await dialog.getByRole('button', { name: 'Produce' }).click();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

async function findRecords(scenario: Scenario) {
  const { page, visit, check, openDialog } = scenario;
  await produceInDialog(scenario, { Key: 'order-1', Value: JSON_VALUE });
  await produceInDialog(scenario, { Key: HTML, Value: HTML, Headers: `<b>name</b>=${HTML}` });
  await page.getByRole('gridcell', { name: HTML }).nth(1).waitFor();

  await page.getByLabel('Search records').fill('needle');
  await page.getByText(/^1 match in 2 records .* The search is complete/).waitFor();
  const dialog = await openDialog('Open record 0:0');
  const shown = await dialog.getByRole('group', { name: 'Value', exact: true }).innerText();
  expect(shown.includes('\n') && shown.replace(/\s/g, '') === JSON_VALUE, `the JSON view shows ${shown}`);
  await dialog.getByRole('radiogroup', { name: 'Format of Value' }).getByRole('radio', { name: 'Hex' }).click();
  await dialog.getByText('00000000 7b 22 69 64 22 3a 39').waitFor();

  await visit(`/topics/${TOPIC}?record=0:1`);
  await dialog.getByText(HTML, { exact: true }).nth(2).waitFor();
  await dialog.getByText('<b>name</b>').waitFor();
  const elements = await page.locator(':is(main, [role=dialog]) :is(img, script, b, [href^=javascript])').count();
  expect(elements === 0, `the record's HTML became ${elements} elements`);
  await check();
  await page.keyboard.press('Escape');
}

async function tailAndExport(scenario: Scenario) {
  const { page, check } = scenario;
  await page.getByLabel('Start').selectOption('live');
  await page.getByText('Live', { exact: true }).waitFor();
  await produceInDialog(scenario, { Value: '=1+1' });
  await page.getByRole('gridcell', { name: '=1+1' }).waitFor();
  await page.getByRole('button', { name: 'Stop' }).click();
  await produceInDialog(scenario, { Value: 'while stopped' });
  await page.getByText('Stopped 1 record received').waitFor();
  await page.getByRole('button', { name: 'Resume' }).click();
  await page.getByText('Live 2 records received').waitFor();
  await check();

  const exported = async (name: string) => {
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()]);
    return readFile(await download.path(), 'utf8');
  };
  const lines = (await exported('Export JSON lines')).trim().split('\n');
  const parse = (line: string): { value: string } => JSON.parse(line);
  expect(lines.map((line) => parse(line).value).join() === 'while stopped,=1+1', `exported ${lines}`);
  const csv = await exported('Export CSV');
  expect(csv.includes(`,"'=1+1",`), `the formula is not escaped in ${csv}`);
}

/** The tail ends at the last record of a burst, and accounts for every record. */
async function tailBurst({ page, cluster }: Scenario) {
  const lines = Array.from({ length: BURST }, (_, index) => `burst-${index}`.padEnd(100, '.'));
  await produce(cluster.bootstrap, TOPIC, lines.join('\n'), { partition: 0 });
  await page.getByRole('gridcell', { name: lines[BURST - 1]! }).waitFor();
  const shown = (await page.locator('main').innerText()).replaceAll(',', '');
  const [received, skipped] = [/(\d+) records received/, /skipped (\d+)/].map((each) =>
    Number(each.exec(shown)?.[1] ?? 0),
  );
  expect(received! + skipped! === BURST + 2, `the tail received ${received} records and skipped ${skipped}`);
}

async function changeTopic({ page, visit, admin, cluster, check, openDialog, submitDialog }: Scenario) {
  const dialog = page.getByRole('dialog');
  const openView = (name: string) =>
    page.getByRole('navigation', { name: 'Views' }).getByRole('link', { name }).click();
  const submitAndSee = async (result: string) => {
    await dialog.locator('button[type=submit]').click();
    await dialog.getByText(result).waitFor();
    await dialog.getByRole('button', { name: 'Done' }).click();
  };
  await openDialog('Delete records');
  await dialog.getByLabel('What to delete').selectOption('offset');
  await dialog.getByLabel('Offset', { exact: true }).fill('3');
  await dialog.getByLabel('Partitions').fill('0');
  await dialog.getByLabel('to confirm').fill(TOPIC);
  await submitAndSee('advanced by 3 offsets');

  await openView('Partitions');
  await openDialog('Elect preferred leaders');
  await submitAndSee('got a new leader');
  await openDialog('Add partitions');
  await submitDialog();
  await page.getByRole('rowheader', { name: '2' }).waitFor();
  await openDialog('Change replication factor');
  await dialog.getByLabel('New replication factor').fill('3');
  await submitAndSee('The replicas of 3 partitions are changing');
  // The replicas and the ISR of each partition.
  await page
    .getByRole('gridcell', { name: /^\d+, \d+, \d+$/ })
    .nth(5)
    .waitFor();
  await check();
  await openView('By broker');
  await page.getByRole('grid', { name: 'Partitions by broker' }).getByRole('rowheader').nth(2).waitFor();
  await check();
  await openView('Groups');
  await page.getByText('No group reads this topic.').waitFor();
  const consume = ['-b', cluster.bootstrap, '-G', TOPIC, '-X', 'auto.offset.reset=earliest', '-q', '-c', '1', TOPIC];
  await runCommand('kcat', consume);
  const offsets = { name: `groups/${TOPIC}`, topic: `topics/${TOPIC}`, partitionIndexes: [0], offset: '4' };
  await admin('GroupService/ResetGroupOffsets', offsets);
  await page.getByRole('gridcell', { name: BURST.toLocaleString('en-US') }).waitFor();
  await check();
  await visit(`/groups/configs?id=${TOPIC}`);

  await visit(`/topics/${TOPIC}/configs`);
  await openDialog('Edit retention.ms');
  const shown = await dialog.getByLabel('Value').inputValue();
  expect(shown === '7d', `the form shows the default retention as ${shown}`);
  await dialog.getByLabel('Value').fill('120min');
  await dialog.getByLabel('to confirm').fill(TOPIC);
  await submitDialog();
  await page.getByRole('gridcell', { name: '2h', exact: true }).waitFor();
  const { configs } = await admin('TopicService/ListTopicConfigs', {
    parent: `topics/${TOPIC}`,
    filter: 'source = topic',
  });
  const stored = configs.map(({ key, value }) => `${key}=${value}`).join();
  expect(stored === 'retention.bytes=1610612736,retention.ms=7200000', `the topic has ${stored}`);
  await check();
  await openDialog('Reset retention.ms');
  await dialog.getByLabel('to confirm').fill(TOPIC);
  await submitDialog();
  await page.getByRole('gridcell', { name: '2h', exact: true }).waitFor({ state: 'detached' });
}

async function deleteTopic({ page, visit, openDialog, submitDialog, withFailedRequests }: Scenario) {
  await visit(`/topics?q=${TOPIC}`);
  // The lag of the group.
  await page.getByRole('gridcell', { name: BURST.toLocaleString('en-US') }).waitFor();
  await page.getByRole('link', { name: TOPIC }).click();
  const dialog = await openDialog('Delete topic');
  await dialog.getByLabel('to confirm').fill(TOPIC.slice(1));
  expect(await dialog.locator('button[type=submit]').isDisabled(), 'a wrong name confirms the deletion');
  await dialog.getByLabel('to confirm').fill(TOPIC);
  // A poll of the topic can arrive between its deletion and the response.
  await withFailedRequests(async () => {
    await submitDialog();
    await page.getByLabel('Search topics').fill(TOPIC);
    await page.getByText('No topic matches the search.').waitFor();
  });
}
