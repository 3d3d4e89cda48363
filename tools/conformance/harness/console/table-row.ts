/**
 * Locates the table row whose first cells have these texts. A string must match the whole cell.
 * @param {import('playwright-core').Page | import('playwright-core').Locator} parent
 * @param {readonly (string | RegExp)[]} texts
 */
export function tableRow(parent, texts) {
  const page = 'page' in parent ? parent.page() : parent;
  const whole = (text) => new RegExp(`^\\s*${text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')}\\s*$`);
  return texts.reduce((rows, text, index) => {
    const hasText = typeof text === 'string' ? whole(text) : text;
    return rows.filter({ has: page.locator(`td:nth-child(${index + 1})`, { hasText }) });
  }, parent.getByRole('row'));
}
