import type { Page, Locator } from 'playwright-core';

/** Locates the table row whose first cells have these texts. A string must match the whole cell. */
export function tableRow(parent: Page | Locator, texts: readonly (string | RegExp)[]) {
  const page = 'page' in parent ? parent.page() : parent;
  const whole = (text: string) => new RegExp(`^\\s*${text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')}\\s*$`);
  return texts.reduce((rows, text, index) => {
    const hasText = typeof text === 'string' ? whole(text) : text;
    return rows.filter({ has: page.locator(`td:nth-child(${index + 1})`, { hasText }) });
  }, parent.getByRole('row'));
}
