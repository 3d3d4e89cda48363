// The system's Chromium, headless, driven by Playwright.
import type { Browser } from 'playwright-core';
import { run } from './process.ts';

/** The path of Chromium. The variable CHROMIUM names another executable. */
export const chromiumPath = async () =>
  process.env.CHROMIUM ?? (await run('sh', ['-c', 'command -v chromium || ! echo not installed >&2'])).stdout.trim();

/** Starts a browser, and closes it when `work` has ended. */
export async function withBrowser<T>(work: (browser: Browser) => Promise<T>) {
  // Playwright takes a second to load, and the runner imports every case.
  const { chromium } = await import('playwright-core');
  const args = ['--disable-gpu', '--disable-lcd-text'];
  const browser = await chromium.launch({ executablePath: await chromiumPath(), args });
  try {
    return await work(browser);
  } finally {
    await browser.close();
  }
}
