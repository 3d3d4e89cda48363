/** Warns on stderr if the pages of a list name nodes or partitions that did not respond. */
export function warnOfUnreachable(pages: readonly { readonly unreachable?: readonly string[] }[]): void {
  const names = [...new Set(pages.flatMap(({ unreachable = [] }) => unreachable))];
  if (names.length > 0)
    process.stderr.write(`milena: the list may be incomplete; no response from ${names.join(', ')}\n`);
}
