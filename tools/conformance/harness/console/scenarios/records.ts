// The record browser at its limits: many partitions, paging in both directions, a large record, an offline partition.
import type { Page } from 'playwright-core';
import { produce } from '../../clients/kcat.ts';
import { createTopic, milena } from '../../cluster.ts';
import { expect, run as runCommand, until } from '../../process.ts';
import type { Scenario } from '../run-scenarios.ts';

const PAGE_SIZE = 25;
/** More than the browser holds. */
const PAGED_RECORDS = 550;

const values = (count: number) => Array.from({ length: count }, (_, index) => `value-${index}`);
const shownValues = (page: Page) =>
  page.getByRole('grid', { name: 'Records' }).locator('td:nth-child(5)').allInnerTexts();

export async function run(scenario: Scenario) {
  await manyPartitions(scenario);
  await pageBothWays(scenario);
  await largeRecord(scenario);
  await offlinePartition(scenario);
  await scenario.admin('TopicService/DeleteTopic', { name: 'topics/records-paged' });
}

async function manyPartitions({ page, visit, admin }: Scenario) {
  const name = 'topics/records-wide';
  await admin('TopicService/CreateTopic', { topic: { name, partitionCount: 2_000, replicationFactor: 1 } });
  const records = values(50).map((value) => ({ partitionIndex: 1_234, value }));
  await admin('RecordService/ProduceRecords', { parent: name, records });
  await visit(`/${name}`);
  await page.getByText('50 records, newest first.').waitFor();
  await visit(`/${name}/partitions`);
  await page.getByText('1–50 of 2,000').waitFor();
  await page.goto('about:blank');
  await admin('TopicService/DeleteTopic', { name });
}

async function pageBothWays({ page, visit, check, admin }: Scenario) {
  const name = 'topics/records-paged';
  await admin('TopicService/CreateTopic', { topic: { name, partitionCount: 3, replicationFactor: 1 } });
  const startMs = Date.now() - 60_000;
  const records = values(PAGED_RECORDS).map((value, index) => ({
    partitionIndex: index % 3,
    value,
    time: new Date(startMs + index).toISOString(),
  }));
  await admin('RecordService/ProduceRecords', { parent: name, records });
  const newestFirst = values(PAGED_RECORDS).toReversed();
  const expectPage = async (first: number) => {
    await page.getByText(new RegExp(`^${first + 1}–${first + PAGE_SIZE}\\b`)).waitFor();
    const shown = await shownValues(page);
    expect(shown.join() === newestFirst.slice(first, first + PAGE_SIZE).join(), `after ${first} records come ${shown}`);
  };
  await visit(`/${name}`);
  await expectPage(0);
  // A new record must not shift the pages.
  await admin('RecordService/ProduceRecords', { parent: name, records: [{ partitionIndex: 0, value: 'later' }] });
  for (let first = PAGE_SIZE; first < PAGED_RECORDS; first += PAGE_SIZE) {
    await page.getByRole('button', { name: 'Next' }).click();
    await expectPage(first);
  }
  await page.getByText(`526–550 of ${PAGED_RECORDS}`).waitFor();
  await check();
  for (const first of [500, 475, 450]) {
    await page.getByRole('button', { name: 'Previous' }).click();
    await expectPage(first);
  }
  await visit(`/${name}?from=before-time&time=${new Date(startMs + 4).toISOString()}`);
  await page.getByText('4 records, newest first.').waitFor();
  const before = await shownValues(page);
  expect(before.join() === values(4).toReversed().join(), `the records before the time are ${before}`);
}

async function largeRecord({ page, visit, check, openDialog, admin, cluster }: Scenario) {
  const topic = 'records-large';
  await createTopic(cluster.bootstrap, topic, { configs: ['max.message.bytes=4MiB'] });
  await produce(cluster.bootstrap, topic, 'beginning'.padEnd(3 * 2 ** 20, '.'), {
    partition: 0,
    settings: ['message.max.bytes=4000000'],
    flags: ['-k', 'big-key'],
  });
  await visit(`/topics/${topic}`);
  await page.getByRole('gridcell', { name: 'big-key' }).waitFor();
  await page.getByRole('gridcell', { name: '3 MiB beginning' }).waitFor();
  const dialog = await openDialog('Open record 0:0');
  await dialog.getByRole('group', { name: 'Beginning of the value' }).getByText('beginning...').waitFor();
  await check();
  await page.goto('about:blank');
  await admin('TopicService/DeleteTopic', { name: `topics/${topic}` });
}

async function offlinePartition({ page, visit, admin, cluster }: Scenario) {
  const parent = 'topics/records-paged';
  const leaderIds = async () =>
    (await admin('TopicService/ListPartitions', { parent })).partitions.map((each) => each.leaderId);
  const leaderId = (await leaderIds())[1]!;
  await cluster.kill9('broker', leaderId);
  await until('partition 1 to go offline', 60_000, async () => (await leaderIds())[1] === undefined);
  for (const [query, status] of [
    ['', '368 records, newest first.'],
    ['?from=oldest', '368 records, by partition and offset.'],
    ['?q=value-54', 'The search is incomplete.'],
  ] as const) {
    await visit(`/${parent}${query}`);
    await page.getByText(status).waitFor();
    await page.getByText('No leader is available for 1 partition: 1.').waitFor();
  }
  const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
  const search = [milena, 'topic', 'search', 'records-paged', 'value-549', '--admin-server', gateway];
  const { code, stdout, stderr } = await runCommand(process.execPath, search, { anyExit: true });
  expect(
    code === 1 && stdout.includes('value-549') && /no available leader: 1\./.test(stderr),
    `${code}: ${stdout}${stderr}`,
  );
  await page.goto('about:blank');
  cluster.restart('broker', leaderId);
  await until('partition 1 to get a leader', 60_000, async () => (await leaderIds())[1] === leaderId);
}
