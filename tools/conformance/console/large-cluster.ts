import { spawn } from 'node:child_process';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Cluster } from '../harness/cluster.ts';
import { adminCalls, consoleUrl, type HttpAdminCall } from '../harness/console/admin-calls.ts';
import { openConsole } from '../harness/console/console-tab.ts';
import { footprint } from '../harness/footprint.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'the web console shows 10,000 topics with 100,000 partitions, and tails a busy topic in bounded memory';
export const needs = ['chromium', 'kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 1_200_000;
export const isAlone = true;

const TOPICS = 10_000;
const PARTITIONS_PER_TOPIC = 10;
const CONCURRENT_CALLS = 20;
const TAIL_MS = 40_000;
/** A page that rendered a whole list, or a tail that retained its records, would exceed these bounds many times. */
const ELEMENTS_MAX = 10_000;
const BROWSER_HEAP_MIB_MAX = 100;
const GATEWAY_GROWTH_MIB_MAX = 200;
/** Paths, each with a text that appears when the page has its data. */
const VIEWS = {
  '/': '100,000',
  '/topics': 'topic-10',
  '/topics?q=topic-9999': 'topic-9999',
  '/topics/topic-5000/partitions': 'Why?',
  '/brokers': 'Active',
  '/brokers/1/replicas': 'topic-',
  '/quorum': 'Leader',
  '/metadata': 'topic-',
  '/metadata/state': 'topic-',
};

export async function run(note: Note, { startCluster }: CaseContext) {
  // The default audit budget of a principal ends at about 10,000 changes.
  const set = [`audit.log.principal.bytes.per.hour=${16 * 2 ** 20}`];
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1, set });
  try {
    await createTopics(adminCalls(consoleUrl(cluster)));
    await withBrowser(async (browser) => {
      const url = consoleUrl(cluster);
      const { page, check } = await openConsole(browser, url);
      for (const [path, text] of Object.entries(VIEWS)) {
        const startedMs = performance.now();
        await page.goto(url + path.slice(1));
        await page.locator('main').getByText(text).first().waitFor();
        const loadMs = Math.round(performance.now() - startedMs);
        await check();
        note(`${path}: ${loadMs} ms, ${await boundedUse(page)}`);
      }
      await page.goto(`${url}topics/topic-0`);
      note(await tailBusyTopic(page, cluster));
      await check();
    });
  } finally {
    await cluster.stop();
  }
}

async function createTopics(admin: HttpAdminCall) {
  const names = Array.from({ length: TOPICS }, (_, index) => `topics/topic-${index}`).values();
  const create = async () => {
    for (const name of names)
      await admin('TopicService/CreateTopic', {
        topic: { name, partitionCount: PARTITIONS_PER_TOPIC, replicationFactor: 1 },
      });
  };
  await Promise.all(Array.from({ length: CONCURRENT_CALLS }, create));
  await until('the brokers to create their logs', 600_000, async () => {
    await delay(2_000);
    const { topics } = await admin('TopicService/ListTopics', {
      includeSizes: true,
      filter: 'name = "topics/topic-9999"',
    });
    return topics[0]?.sizeBytes !== undefined;
  });
}

/** Checks the number of elements and the live heap of the page, and returns them as text. */
async function boundedUse(page: Page) {
  const devTools = await page.context().newCDPSession(page);
  await devTools.send('HeapProfiler.collectGarbage');
  const { usedSize, backingStorageSize } = await devTools.send('Runtime.getHeapUsage');
  const heapMib = Math.round((usedSize + backingStorageSize) / 2 ** 20);
  const elements = await page.locator('*').count();
  const text = `${elements} elements, ${heapMib} MiB of heap`;
  expect(elements <= ELEMENTS_MAX && heapMib <= BROWSER_HEAP_MIB_MAX, `${page.url()} has ${text}`);
  return text;
}

async function tailBusyTopic(page: Page, cluster: Cluster) {
  const gateway = cluster.pid('gateway', cluster.ids('gateway')[0]!);
  const beforeMib = footprint(gateway).rssMib;
  await page.getByLabel('Start').selectOption('live');
  await page.getByText('Live', { exact: true }).waitFor();
  const producer = spawn('kcat', ['-P', '-b', cluster.bootstrap, '-t', 'topic-0'], {
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // 20,000 records of 500 bytes per second.
  const records = `${'x'.repeat(499)}\n`.repeat(2_000);
  const timer = setInterval(() => producer.stdin.writableNeedDrain || producer.stdin.write(records), 100);
  try {
    await delay(TAIL_MS);
    const startedMs = performance.now();
    await page.getByRole('button', { name: 'Stop' }).click();
    const status = await page.getByText(/^Stopped .* records received/).innerText();
    const stopMs = Math.round(performance.now() - startedMs);
    const growthMib = Math.round(footprint(gateway).rssMib - beforeMib);
    expect(growthMib <= GATEWAY_GROWTH_MIB_MAX, `the gateway grew by ${growthMib} MiB`);
    return `tail: "${status.replace(/\s+/g, ' ')}" ${stopMs} ms after the click; ${await boundedUse(page)}; the gateway grew by ${growthMib} MiB`;
  } finally {
    clearInterval(timer);
    producer.stdin.destroy();
    producer.kill('SIGKILL');
  }
}
