import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page, Browser, BrowserContextOptions } from 'playwright-core';
import { serveSite } from '../../docs-site/serve-site.ts';
import { withBrowser } from '../harness/browser.ts';
import type { Note } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { expect, run as runCommand } from '../harness/process.ts';

export const title =
  'the documentation site works below a base path: links, search, diagrams in both themes, and every page on a phone';
export const needs = ['chromium'];
export const tier = 'affected';
export const timeoutMs = 480_000;
export const covers = ['tools/docs-site/', 'docs/'];

const BASE = '/milena/';
const REPOSITORY_URL = 'https://git.example/milena/blob/main';
const SITE = join(root, 'dist/docs-site');
const SCREENS = { desktop: { width: 1440, height: 900 }, phone: { width: 400, height: 800 } };

/** What an operator or a developer searches for, and the start of a link that must be among the first three results. */
const SEARCHES = {
  'disk full': 'operate/troubleshooting.html#a-disk-is-full',
  'under-replicated': 'operate/troubleshooting.html#under-replicated-partitions',
  'rotate certificate': 'security/certificate-rotation.html',
  'min.insync.replicas': 'reference/configuration.html#min.insync.replicas',
  NOT_ENOUGH_REPLICAS: 'operate/troubleshooting.html#under-replicated-partitions',
  'add broker': 'operate/add-and-remove-brokers.html',
  'consumer lag': 'operate/troubleshooting.html#consumer-lag-grows',
  restore: 'operate/backup-and-restore.html',
  'all disks lost': 'operate/disaster-recovery.html',
  '_schemas deleted': 'operate/schema-registry.html#if-_schemas-was-deleted-or-lost',
  upgrade: 'operate/rolling-upgrade.html',
  SCRAM: 'security/authentication.html#scram',
  'milena group reset-offsets': 'reference/cli.html#milena-group-reset-offsets',
  kafka_server_replicamanager_partitioncount: 'reference/metrics.html#kafka_server_replicamanager_partitioncount',
  TopicAuthorizationException: 'operate/troubleshooting.html#kafka-client-errors',
  BROKER_FENCED: 'operate/cluster-health.html#BROKER_FENCED',
  pytest: 'get-started/testing-with-pytest.html',
  'java junit': 'get-started/development-image.html#java-and-junit',
  'create topics at startup': 'get-started/development-image.html#create-topics-at-startup',
  'host.docker.internal': 'get-started/install.html#connect-from-a-container-host',
  'delete all data': 'get-started/install.html#delete-all-data',
  mac: 'get-started/install.html#mac-and-windows',
  firstBrokerId: 'reference/milena-kafka.html',
};

/** One page of each kind, for both themes and the screenshots. */
const SAMPLES = [
  'index.html',
  'about.html',
  'get-started/quickstart.html',
  'operate/troubleshooting.html',
  'operate/cluster-health.html#DISK_FULL',
  'reference/configuration.html#min.insync.replicas',
  'reference/cli.html#milena-topic-create',
];

/** The build checks the links of the Markdown files. This checks what VitePress has made of them. */
function brokenLinksIn(pages: ReadonlyMap<string, string>) {
  const anchors = new Map([...pages].map(([path, html]) => [BASE + path, new Set(attributes(html, 'id'))]));
  return [...pages].flatMap(([path, html]) =>
    attributes(html, '(?<=<a [^>]*)href')
      .filter((href) => {
        const { host, pathname, hash } = new URL(href, `http://site${BASE}${path}`);
        const ids = anchors.get(pathname.replace(/\/$/, '/index.html'));
        return host === 'site' && !(hash === '' ? ids : ids?.has(decodeURIComponent(hash.slice(1))));
      })
      .map((href) => `${path}: broken link ${href}`),
  );
}

const attributes = (html: string, name: string) =>
  [...html.matchAll(new RegExp(`\\b${name}="([^"]*)"`, 'g'))].map(([, value]) => value!);

/** Opens a tab that adds errors and requests to other hosts to `problems`. */
async function openTab(browser: Browser, url: string, problems: string[], options: BrowserContextOptions) {
  const page: Page = await browser.newPage(options);
  page.setDefaultTimeout(60_000);
  page.on('pageerror', (error) => problems.push(`${page.url()}: uncaught ${error.stack}`));
  page.on('console', (message) => message.type() === 'error' && problems.push(`${page.url()}: ${message.text()}`));
  page.on('request', (request) => {
    if (!request.url().startsWith(url) && !request.url().startsWith('data:'))
      problems.push(`${page.url()}: request to ${request.url()}`);
  });
  async function visit(path: string) {
    await page.goto(url + path);
    await page.waitForFunction("document.querySelector('#app').__vue_app__ !== undefined");
    if (await page.evaluate('document.documentElement.scrollWidth > innerWidth'))
      problems.push(`${path} scrolls sideways`);
  }
  return { page, visit };
}

type Tab = Awaited<ReturnType<typeof openTab>>;

/** Returns the links of the first three results. */
async function search(page: Page, query: string) {
  await page.locator('#localsearch-input').fill('');
  await page.locator('.result').first().waitFor({ state: 'detached' });
  await page.locator('#localsearch-input').fill(query);
  await page.locator('.result, .no-results').first().waitFor();
  const links = await page.evaluate<string[]>(
    "[...document.querySelectorAll('.result')].map((a) => a.getAttribute('href'))",
  );
  return links.slice(0, 3).map((href) => href.slice(BASE.length));
}

/** The parts of diagrams that ignore the theme. In the dark theme, text must be light and boxes dark. */
const WRONG_COLOURS = `[...document.querySelectorAll('.diagram :is(text, rect)')].filter((part) => {
  const { fill } = getComputedStyle(part);
  const pixel = new OffscreenCanvas(1, 1).getContext('2d');
  pixel.fillStyle = fill === 'none' ? 'transparent' : fill;
  pixel.fillRect(0, 0, 1, 1);
  const [, green, , alpha] = pixel.getImageData(0, 0, 1, 1).data;
  const mustBeLight = (part.tagName === 'text') === document.documentElement.classList.contains('dark');
  return alpha > 128 && green > 128 !== mustBeLight;
}).map((part) => part.outerHTML)`;

async function saveScreenshot(page: Page, name: string) {
  const directory = process.env.DOCS_SCREENSHOTS;
  if (directory !== undefined) await page.screenshot({ path: join(directory, `${name.replace(/\W+/g, '-')}.png`) });
}

async function checkThemes(
  open: (options: BrowserContextOptions) => Promise<Tab>,
  withDiagrams: string[],
  problems: string[],
) {
  for (const [screen, viewport] of Object.entries(SCREENS))
    for (const colorScheme of ['light', 'dark'] as const) {
      const { page, visit } = await open({ viewport, colorScheme });
      for (const path of new Set([...SAMPLES, ...withDiagrams])) {
        await visit(path);
        if (withDiagrams.includes(path)) await page.locator('.diagram svg').first().scrollIntoViewIfNeeded();
        for (const part of await page.evaluate<string[]>(WRONG_COLOURS))
          problems.push(`${path}: unreadable in the ${colorScheme} theme: ${part}`);
        await saveScreenshot(page, `${screen}-${colorScheme}-${path}`);
      }
      await page.close();
    }
}

async function checkSearch({ page, visit }: Tab, note: Note, problems: string[]) {
  await visit('index.html');
  await page.getByRole('button', { name: 'Search' }).click();
  for (const [query, wanted] of Object.entries(SEARCHES)) {
    const links = await search(page, query);
    note(`${query}: ${links.join(' ')}`);
    if (!links.some((link) => link.startsWith(wanted))) problems.push(`"${query}" finds ${links}, not ${wanted}`);
  }
  await search(page, 'log.retention.ms');
  await saveScreenshot(page, 'search');
  await page.keyboard.press('Enter');
  await page.waitForFunction(`{
    const { top } = document.getElementById('log.retention.ms')?.getBoundingClientRect() ?? {};
    top > 0 && top < innerHeight;
  }`);
}

export async function run(note: Note) {
  const args = ['tools/docs-site/run.ts', '--build', '--base', BASE, '--repository-url', REPOSITORY_URL];
  await runCommand(process.execPath, args, { cwd: root, timeoutMs: 300_000 });
  const paths = globSync('**/*.html', { cwd: SITE }).filter((path) => path !== '404.html');
  const pages = new Map(paths.map((path) => [path, readFileSync(join(SITE, path), 'utf8')]));
  const problems = brokenLinksIn(pages);
  const withDiagrams = paths.filter((path) => pages.get(path)?.includes('class="diagram"'));
  expect(withDiagrams.length > 0, 'no page has a diagram');
  expect(
    pages.get('contributing.html')?.includes(`"${REPOSITORY_URL}/tools/docs-site/README.md"`),
    'no link to the repository',
  );

  const { server, url } = await serveSite(SITE, { base: BASE, port: 0 });
  await withBrowser(async (browser) => {
    const open = (options: BrowserContextOptions) => openTab(browser, url, problems, options);
    await checkSearch(await open({ viewport: SCREENS.desktop }), note, problems);
    await checkThemes(open, withDiagrams, problems);
    const phone = await open({ viewport: SCREENS.phone });
    // The decision records are plain text, and half of all pages.
    for (const path of paths.filter((each) => !/decisions\/\d/.test(each))) await phone.visit(path);
  }).finally(() => server.close());
  expect(problems.length === 0, problems.join('\n'));
  note(`${paths.length} pages, ${withDiagrams.length} with diagrams`);
}
