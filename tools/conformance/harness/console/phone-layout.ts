// Checks the layout of the web console at the width of a phone.
import { join } from 'node:path';
import type { Page } from 'playwright-core';

const PHONE = { width: 400, height: 800 };
/** The boxes that would scroll sideways if their content were too wide. */
const FIND_OVERFLOWS = `[...document.querySelectorAll('html, .overlay, .modal, .card, .table')]
  .filter((box) => box.scrollWidth > box.clientWidth + 1)
  .map((box) => (box.className || 'the page') + ' is ' + box.scrollWidth + ' px wide on a phone: ' + box.innerText.slice(0, 80))`;

/**
 * Narrows the window for a moment, and describes each part of the current view that does not fit. If the variable
 * CONSOLE_SCREENSHOTS names a directory, it also saves a screenshot there.
 */
export async function overflowsOnPhone(page: Page): Promise<string[]> {
  const viewport = page.viewportSize() ?? PHONE;
  await page.setViewportSize(PHONE);
  const overflows = await page.evaluate<string[]>(FIND_OVERFLOWS);
  if (process.env.CONSOLE_SCREENSHOTS !== undefined) await saveScreenshot(page, process.env.CONSOLE_SCREENSHOTS);
  await page.setViewportSize(viewport);
  return overflows;
}

async function saveScreenshot(page: Page, directory: string) {
  const dialogs = await page.getByRole('dialog').locator('[slot=title]').allInnerTexts();
  const name = [new URL(page.url()).pathname, ...dialogs].join(' ').replace(/\W+/g, '-').slice(0, 100);
  // Playwright hides the caret with an inline style, which the content security policy blocks.
  await page.screenshot({
    path: join(directory, `phone${name}.png`),
    fullPage: dialogs.length === 0,
    caret: 'initial',
  });
}
