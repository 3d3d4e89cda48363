import type { ListOptions } from './list-options';

/** The largest page that the admin API returns. */
const PAGE_SIZE = 1_000;

interface PageRequest {
  readonly filter: string;
  readonly orderBy: string;
  readonly pageSize: number;
  readonly pageToken: string;
}

/** Reads pages until `--limit` or the end of the list. Warns on stderr about the nodes that did not respond. */
export async function listRows<Page extends { readonly nextPageToken: string; readonly unreachable: string[] }, Row>(
  { filter = '', orderBy = '', limit = Infinity }: ListOptions,
  list: (request: PageRequest) => Promise<Page>,
  rowsOf: (page: Page) => readonly Row[],
): Promise<readonly Row[]> {
  const rows: Row[] = [];
  const unreachable = new Set<string>();
  let pageToken = '';
  do {
    const page = await list({ filter, orderBy, pageSize: Math.min(PAGE_SIZE, limit - rows.length), pageToken });
    rows.push(...rowsOf(page));
    for (const name of page.unreachable) unreachable.add(name);
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && rows.length < limit);
  if (unreachable.size > 0)
    process.stderr.write(`warning: the list is incomplete; no response from ${[...unreachable].join(', ')}\n`);
  return rows;
}
