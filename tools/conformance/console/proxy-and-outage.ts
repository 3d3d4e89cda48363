import { once } from 'node:events';
import { createServer, request as sendRequest } from 'node:http';
import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Cluster } from '../harness/cluster.ts';
import { adminCalls, consoleUrl } from '../harness/console/admin-calls.ts';
import { openConsole, type ConsoleTab } from '../harness/console/console-tab.ts';
import { expectNoVerdict } from '../harness/console/outage-views.ts';
import { tableRow } from '../harness/console/table-row.ts';
import { portOf } from '../harness/port-of.ts';
import { expect } from '../harness/process.ts';

export const title = 'the web console works below a path prefix, on a read-only gateway, and without a quorum';
export const needs = ['chromium'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const PREFIX = '/tools/kafka/';
/** The first page may load this many bytes, compressed. */
const FIRST_PAGE_BYTES_MAX = 300_000;
const CHANGES = /^(Create|Delete|Produce|Add|Edit|Set|Reset|Change|Elect|Start maintenance|Decommission)/;

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1, shims: 1 });
  const gateway = cluster.ids('gateway')[0]!;
  const proxy = await startProxy(consoleUrl(cluster));
  try {
    await adminCalls(consoleUrl(cluster))('TopicService/CreateTopic', {
      topic: { name: 'topics/orders', replicationFactor: 2 },
    });
    await cluster.killAndRestart('gateway', gateway, ['--set', 'admin.read.only=true']);
    await cluster.isReady('gateway', gateway, 60_000);
    await withBrowser(async (browser) => {
      const tab = await openConsole(browser, proxy.url);
      await tab.visit('/');
      note(`the first page loads ${proxy.fileBytes} bytes`);
      expect(proxy.fileBytes <= FIRST_PAGE_BYTES_MAX, 'the first page is too large');
      await browseReadOnly(tab, proxy.url);
      await tab.withFailedRequests(() => browseDuringOutages(tab, cluster));
    });
  } finally {
    proxy.close();
    await cluster.stop();
  }
}

async function browseReadOnly({ page, visit }: ConsoleTab, baseUrl: string) {
  const paths = ['/topics', '/topics/orders', '/topics/orders/configs', '/brokers/1', '/security/users'];
  for (const path of paths) {
    await visit(path);
    await page.getByText('Read-only gateway').waitFor();
    const offered = await page.getByRole('button', { name: CHANGES }).allInnerTexts();
    expect(offered.length === 0, `${path} offers ${offered.join(', ')}`);
    const links = await page.evaluate<string[]>('[...document.links].map((link) => link.href)');
    const outside = links.filter((link) => !link.startsWith(baseUrl));
    expect(outside.length === 0, `${path} links to ${outside.join(', ')}`);
  }
  await visit('/security/acls');
  await page.getByText('no authorizer').first().waitFor();
}

async function browseDuringOutages({ page, visit }: ConsoleTab, cluster: Cluster) {
  const controller = cluster.ids('controller')[0]!;
  const banner = page.getByText('Active controller unreachable', { exact: true }).first();
  await cluster.kill9('controller', controller);
  await banner.waitFor();
  // The gateway cannot tell this from being cut off itself.
  await visit('/');
  await page.getByRole('heading', { name: 'The health of the cluster is unknown' }).waitFor();
  await visit('/quorum');
  await page.getByText('The gateway reaches no controller').waitFor();
  for (const path of ['/brokers', '/metadata', '/zookeeper', '/topics']) await visit(path);
  await tableRow(page, ['orders', 'unknown']).waitFor();
  await banner.waitFor();
  cluster.restart('controller', controller);
  await banner.waitFor({ state: 'detached' });
  await cluster.kill9('gateway', cluster.ids('gateway')[0]!);
  await page.getByText('The admin gateway last responded').waitFor();
  await expectNoVerdict(page);
  cluster.restart('gateway', cluster.ids('gateway')[0]!);
  await page.getByRole('banner').getByText('Cluster healthy').waitFor();
  await tableRow(page, ['orders', 'healthy']).waitFor();
}

/** A reverse proxy that removes PREFIX, and counts the bytes of the files that the first page needs. */
async function startProxy(target: string) {
  let isFirstPageShown = false;
  const server = createServer((request, response) => {
    const { url = '', method, headers } = request;
    if (!url.startsWith(PREFIX)) return void response.writeHead(404).end();
    // Once the overview is shown, the console loads the other pages in the background.
    isFirstPageShown ||= url.endsWith('/GetThroughput');
    const upstream = sendRequest(target + url.slice(PREFIX.length), { method, headers }, (proxied) => {
      if (method === 'GET' && !isFirstPageShown) proxy.fileBytes += Number(proxied.headers['content-length']);
      proxied
        .on('error', () => response.destroy())
        .pipe(response.writeHead(proxied.statusCode ?? 502, proxied.headers));
    });
    upstream.on('error', () => (response.headersSent ? response.destroy() : response.writeHead(502).end()));
    response.on('close', () => upstream.destroy());
    request.pipe(upstream);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const port = portOf(server);
  const proxy = { url: `http://127.0.0.1:${port}${PREFIX}`, fileBytes: 0, close: () => server.close() };
  return proxy;
}
