import type { ListOptions } from './list-options';
import { warnOfUnreachable } from './warn-of-unreachable';

/** The largest page that the admin API returns. */
const PAGE_SIZE = 1_000;

interface PageRequest {
  readonly filter: string;
  readonly orderBy: string;
  readonly pageSize: number;
  readonly pageToken: string;
}

/** Reads pages until `--limit` or the end of the list. Warns on stderr about the nodes that did not respond. */
export async function listRows<Page extends { readonly nextPageToken: string; readonly unreachable?: string[] }, Row>(
  { filter = '', orderBy = '', limit = Infinity }: ListOptions,
  list: (request: PageRequest) => Promise<Page>,
  rowsOf: (page: Page) => readonly Row[],
): Promise<readonly Row[]> {
  const rows: Row[] = [];
  const pages: Page[] = [];
  let pageToken = '';
  do {
    const page = await list({ filter, orderBy, pageSize: Math.min(PAGE_SIZE, limit - rows.length), pageToken });
    rows.push(...rowsOf(page));
    pages.push(page);
    pageToken = page.nextPageToken;
  } while (pageToken !== '' && rows.length < limit);
  warnOfUnreachable(pages);
  return rows;
}
