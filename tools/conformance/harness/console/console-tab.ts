// A browser tab with the web console. It records errors and requests to other hosts, and checks accessibility.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { AxeResults } from 'axe-core';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { expect } from '../process.ts';
import { httpSecurity } from '../secured/client-security.ts';
import { overflowsOnPhone } from './phone-layout.ts';

/** How long a locator waits. It is for pages that hang, not for slow machines. */
const TIMEOUT_MS = 30_000;
const VIEWPORT = { width: 1024, height: 768 };
const FAILED_REQUEST = /^Failed to load resource/;

/** Opens a tab with its own cookies. Paths are relative to `baseUrl`, which ends with a slash. */
export async function openConsole(browser: Browser, baseUrl: string, options: BrowserContextOptions = {}) {
  const page = await browser.newPage({
    viewport: VIEWPORT,
    ignoreHTTPSErrors: true,
    extraHTTPHeaders: httpSecurity(),
    ...options,
  });
  page.setDefaultTimeout(TIMEOUT_MS);
  const problems: string[] = [];
  let allowsFailedRequests = false;
  page.on('pageerror', (error) => problems.push(`uncaught ${error.stack}`));
  page.on('dialog', (dialog) => {
    problems.push(`a script opened a dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  page.on('request', (request) => {
    if (!/^(blob|data):/.test(request.url()) && !request.url().startsWith(baseUrl))
      problems.push(`request to ${request.url()}`);
  });
  page.on('console', (message) => {
    if (message.type() !== 'error' || (allowsFailedRequests && FAILED_REQUEST.test(message.text()))) return;
    problems.push(`console error: ${message.text()} (${message.location().url})`);
  });

  /**
   * Waits until the view has loaded. Fails on any problem so far, a serious axe finding, or a view that is wider than
   * the window or than a phone.
   */
  async function check() {
    await page.locator('h1').waitFor();
    await page.locator('.loading').first().waitFor({ state: 'detached' });
    problems.push(...(await axeFindings(page)));
    await checkLayout();
  }

  /** The part of `check` that is fast: it neither waits for the view nor runs axe. */
  async function checkLayout() {
    if (await page.evaluate('document.documentElement.scrollWidth > innerWidth'))
      problems.push('the page scrolls sideways');
    problems.push(...(await overflowsOnPhone(page)));
    expect(problems.length === 0, `${page.url()}:\n${problems.join('\n')}`);
  }

  return {
    page,
    check,
    checkLayout,
    /** Loads a URL of the console, e.g. `/topics`, and checks the view. */
    async visit(path: string) {
      await page.goto(baseUrl + path.slice(1));
      await check();
    },
    /** Returns the open dialog after a click on the button with this name. */
    async openDialog(name: string) {
      await page.getByRole('button', { name, exact: true }).first().click();
      return page.getByRole('dialog');
    },
    /** Clicks the submit button of the open dialog, and waits until the dialog has closed. */
    async submitDialog() {
      problems.push(...(await overflowsOnPhone(page)));
      await page.getByRole('dialog').locator('button[type=submit]').click();
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    },
    /** Runs `work`, during which requests may fail. Chromium logs each failed request as an error. */
    async withFailedRequests(work: () => Promise<unknown>) {
      allowsFailedRequests = true;
      await work();
      // Leaving the page ends its polling, and the requests that are in flight.
      await page.goto('about:blank');
      allowsFailedRequests = false;
    },
  };
}

/** A tab of `openConsole`. */
export type ConsoleTab = Awaited<ReturnType<typeof openConsole>>;

async function axeFindings(page: Page) {
  if (await page.evaluate('globalThis.axe === undefined'))
    await page.evaluate(readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8'));
  const { violations }: AxeResults = await page.evaluate("axe.run({ resultTypes: ['violations'], preload: false })");
  return violations
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .map(({ id, nodes }) => `axe ${id}: ${nodes[0]!.html.slice(0, 200)}\n${nodes[0]!.failureSummary}`);
}
