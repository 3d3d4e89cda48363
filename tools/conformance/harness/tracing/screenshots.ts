// Screenshots of Jaeger's UI, cropped to their content. The selectors are those of the UI that prerequisites.ts pins.
import type { Page, ViewportSize } from 'playwright-core';
import { withBrowser } from '../browser.ts';
import { expect, until } from '../process.ts';
import type { Jaeger } from './jaeger.ts';
import type { Span } from './jaeger-spans.ts';

/** A small laptop screen. Jaeger gives a quarter of it to the names of the spans. */
const WIDTH_PX = 1366;
const HEIGHT_PX = 800;
const HEADER_PX = 300;
const ROW_PX = 30;
/** A screenshot shows only the first spans of a longer trace. */
const ROWS_MAX = 200;
const STYLE = '* { transition: none !important }';

/** The expression for the text of each row whose operation ends beyond the name column. */
const CUT_OFF_ROWS = `[...document.querySelectorAll('.span-name')]
  .filter((name) => {
    const right = name.getBoundingClientRect().right - parseFloat(getComputedStyle(name).paddingRight);
    return name.querySelector('.endpoint-name').getBoundingClientRect().right > right;
  })
  .map((name) => name.textContent)`;

/** Saves the timeline of the trace with these `spans` as the PNG `file`. Fails if the name of a span is cut off. */
export function screenshotTrace(jaeger: Jaeger, spans: readonly Span[], file: string) {
  return withBrowser(async (browser) => {
    const page = await browser.newPage();
    // The UI renders only the rows that are in the viewport.
    const height = HEADER_PX + ROW_PX * Math.min(spans.length, ROWS_MAX);
    await open(page, `${jaeger.url}/trace/${spans[0]!.traceId}`, { width: WIDTH_PX, height });
    await element(page, '.span-row');
    const { top } = await element(page, '.TracePageHeader');
    const bottom = await page.evaluate<number>(
      `Math.max(...[...document.querySelectorAll('.span-row')].map((row) => row.getBoundingClientRect().bottom))`,
    );
    await save(page, file, { x: 0, y: top, width: WIDTH_PX, height: Math.min(bottom, height) - top });
    const cutOff = await page.evaluate<string[]>(CUT_OFF_ROWS);
    expect(cutOff.length === 0, `Jaeger cuts off these rows in ${file}: ${cutOff.join(', ')}`);
  });
}

/**
 * Opens a trace on a small laptop screen. Returns `rows`, the operations that are visible without scrolling, and
 * `externalUrls`, which the page has requested from other hosts.
 */
export function firstScreen(traceUrl: string) {
  return withBrowser(async (browser) => {
    const page = await browser.newPage();
    const urls: string[] = [];
    page.on('request', (request) => urls.push(request.url()));
    await open(page, traceUrl, { width: WIDTH_PX, height: HEIGHT_PX });
    await element(page, '.span-row');
    await page.evaluate('document.fonts.ready');
    const rows: string[] = await page.evaluate(`[...document.querySelectorAll('.span-row')]
      .filter((row) => row.getBoundingClientRect().bottom <= innerHeight)
      .map((row) => row.querySelector('.endpoint-name').textContent)`);
    return { rows, externalUrls: urls.filter((url) => new URL(url).origin !== new URL(traceUrl).origin) };
  });
}

async function open(page: Page, url: string, size: ViewportSize) {
  await page.setViewportSize(size);
  await page.goto(url, { waitUntil: 'domcontentloaded' });
  await element(page, '#jaeger-ui-root *');
  await page.addStyleTag({ content: STYLE });
}

/** Waits for an element, and returns its bounding rectangle. */
function element(page: Page, selector: string) {
  const rectangle = `document.querySelector('${selector}')?.getBoundingClientRect().toJSON()`;
  return until(`${selector} in Jaeger's UI`, 60_000, () => page.evaluate<{ top: number } | undefined>(rectangle));
}

async function save(page: Page, file: string, clip: ViewportSize & { x: number; y: number }) {
  await page.evaluate('new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))');
  await page.screenshot({ path: file, clip });
}
