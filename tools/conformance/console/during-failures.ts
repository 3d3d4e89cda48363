import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produce } from '../harness/clients/kcat.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { adminCalls, consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { colouredTexts, expectNoVerdict, navigate, VIEWS } from '../harness/console/outage-views.ts';
import { tableRow } from '../harness/console/table-row.ts';
import { expect, run as runTool, until, withDetails } from '../harness/process.ts';
import { clientCredentials } from '../harness/secured/client-security.ts';

export const title =
  'after a sign-in, every view of the web console fits a phone, shows a dead broker, and has no verdict while the gateway hangs';
export const needs = ['chromium', 'kcat'];
export const clusterKinds = ['secured'];
export const tier = 'core';
export const timeoutMs = 240_000;

/** More than the 500 records of the timeline. */
const WIDE_PARTITIONS = 510;
const SETTINGS = [
  'group.initial.rebalance.delay.ms=0',
  'offsets.topic.num.partitions=1',
  'transaction.state.log.num.partitions=1',
];

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 3, gateways: 1, registries: 1, set: SETTINGS });
  try {
    await withBrowser(async (browser) => {
      const tab = await openConsole(browser, consoleUrl(cluster), { extraHTTPHeaders: {} });
      try {
        await Promise.all([signIn(tab), createResources(cluster)]);
        for (const step of [showEveryView, killBroker, stopGateway]) {
          const startedMs = Date.now();
          await step(tab, cluster);
          note(`${step.name}: ${Date.now() - startedMs} ms`);
        }
      } catch (error) {
        throw withDetails(
          error,
          `${tab.page.url()} shows:\n${(await tab.page.locator('body').innerText()).slice(0, 2_000)}`,
        );
      }
    });
  } finally {
    await cluster.stop();
  }
}

async function signIn(tab: ConsoleTab) {
  const { username = '', password = '' } = clientCredentials() ?? {};
  await tab.withFailedRequests(async () => {
    await tab.visit('/');
    await tab.page.getByLabel('User name').fill(username);
    await tab.page.getByLabel('Password').fill(password);
    await tab.page.getByRole('button', { name: 'Sign in' }).click();
    await tab.page.getByRole('heading', { name: 'Overview' }).waitFor();
  });
}

/** The loss of broker 3 leaves one topic in each state of health. */
async function createResources(cluster: Cluster) {
  const create = (name: string, replicas: number[][], minIsr: string) =>
    adminCalls(consoleUrl(cluster))('TopicService/CreateTopic', {
      topic: { name: `topics/${name}`, configs: { 'min.insync.replicas': minIsr } },
      assignments: replicas.map((replicaIds) => ({ replicaIds })),
    });
  await create('orders', [[1, 2]], '1');
  await create('strict', [[1, 3]], '2');
  await create('single', [[3]], '1');
  await create('wide', Array<number[]>(WIDE_PARTITIONS).fill([2, 3]), '1');
  for (const text of ['"int"', '"long"'])
    await adminCalls(consoleUrl(cluster))('SchemaService/RegisterSchema', {
      name: 'subjects/orders-value',
      schema: { text },
    });
  await produce(cluster.bootstrap, 'orders', 'first order\n', { settings: ['transactional.id=pay'] });
  const asGroup = ['-G', 'billing', '-X', 'auto.offset.reset=earliest', '-c', '1', 'orders'];
  await runTool('kcat', ['-b', cluster.bootstrap, ...asGroup]);
}

async function showEveryView({ page, visit, checkLayout }: ConsoleTab) {
  await visit('/');
  for (const path of VIEWS) {
    await navigate(page, path);
    await checkLayout();
    const errors = await page.getByRole('alert').or(page.getByText('Page not found')).allInnerTexts();
    expect(errors.length === 0, `${path} shows: ${errors.join('; ')}`);
  }
}

async function killBroker({ page, check }: ConsoleTab, cluster: Cluster) {
  const fencing = page.getByRole('list', { name: 'Events' }).getByText('Broker 3 was fenced.');
  await navigate(page, '/quorum');
  await page.getByText('Live', { exact: true }).waitFor();
  await cluster.kill9('broker', 3);
  await page.getByText('Earlier ISR changes are omitted').waitFor();
  await fencing.waitFor();

  await navigate(page, '/topics?health=unhealthy');
  await tableRow(page, ['single', '1 offline']).waitFor();
  await tableRow(page, ['strict', '1 under min ISR']).waitFor();
  await tableRow(page, ['wide', `${WIDE_PARTITIONS} under-replicated`]).waitFor();
  expect((await tableRow(page, ['orders']).count()) === 0, 'the filter lets a healthy topic pass');
  await page.getByRole('banner').getByText('Cluster unavailable').waitFor();
  await check();
  await until('milena topic list to agree', 30_000, async () => {
    const topics = await milenaJson('topic', 'list', '--unhealthy', '-b', cluster.bootstrap);
    const listed = topics.filter(({ name }) => !name.startsWith('_')).map(({ name, health }) => `${name} ${health}`);
    return listed.join() === 'single offline,strict under-min-isr,wide under-replicated';
  });
  await navigate(page, '/topics/strict/partitions');
  await page.getByText('1 under min ISR').waitFor();
  await navigate(page, '/quorum');
  await fencing.waitFor();
  await page.getByText('Live', { exact: true }).waitFor();
}

async function stopGateway({ page, check, checkLayout, withFailedRequests }: ConsoleTab, cluster: Cluster) {
  const gateway = cluster.ids('gateway')[0]!;
  const banner = page.getByText('The admin gateway last responded');
  const coloured = await colouredTexts(page);
  expect(coloured.includes('Live') && coloured.includes('Fenced'), `only ${coloured.join(', ')} have a colour`);
  await withFailedRequests(async () => {
    cluster.signal('gateway', gateway, 'SIGSTOP');
    try {
      await banner.waitFor();
      await page.getByText('Stale: as of').waitFor();
      await expectNoVerdict(page);
      await check();
      for (const path of [...VIEWS, '/topics/orders']) {
        await navigate(page, path);
        await expectNoVerdict(page);
      }
      await checkLayout();
    } finally {
      cluster.signal('gateway', gateway, 'SIGCONT');
    }
    await banner.waitFor({ state: 'detached' });
    await page.getByText('first order').waitFor();
    await page.getByText('Stale: as of').waitFor({ state: 'detached' });
    await page.getByRole('banner').getByText('Cluster unavailable').waitFor();
  });
}
