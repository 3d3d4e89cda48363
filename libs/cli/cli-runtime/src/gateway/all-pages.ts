/** The largest page that the admin API returns. */
const PAGE_SIZE = 1_000;

/** Calls a list method of the admin API until the last page, and returns all responses. */
export async function allPages<Page extends { readonly nextPageToken: string }>(
  list: (page: { readonly pageSize: number; readonly pageToken: string }) => Promise<Page>,
): Promise<Page[]> {
  const pages: Page[] = [];
  let pageToken = '';
  do {
    const page = await list({ pageSize: PAGE_SIZE, pageToken });
    pages.push(page);
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
  return pages;
}
