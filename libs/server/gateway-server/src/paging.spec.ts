import { createHash } from 'node:crypto';
import { pageOf, requestedPage, type PageFields } from './paging';

const items = Array.from({ length: 5 }, (_, index) => `item${index}`);

function page(fields: Partial<PageFields>, listing = 'topics') {
  const requested = requestedPage({ pageSize: 0, pageToken: '', ...fields }, listing);
  if (!requested.ok) return requested.error;
  const { after = '' } = requested.value;
  return pageOf(
    items.filter((item) => item > after),
    requested.value,
    (item) => item,
  );
}

/** Reads a list page by page. */
function walk(pageSize: number): string[][] {
  const pages: string[][] = [];
  let pageToken = '';
  do {
    const found = page({ pageSize, pageToken });
    if (!('items' in found)) throw new Error(found.message);
    pages.push([...found.items]);
    pageToken = found.nextPageToken;
  } while (pageToken !== '');
  return pages;
}

describe('paging', () => {
  it('returns the entire list, and no token on the last page', () => {
    expect(walk(2)).toEqual([['item0', 'item1'], ['item2', 'item3'], ['item4']]);
    expect(walk(5)).toEqual([items]);
    expect(walk(0)).toEqual([items]);
  });

  it('uses the default for a page size of 0, and caps larger sizes at the maximum', () => {
    const sizeOf = (pageSize: number) => {
      const requested = requestedPage({ pageSize, pageToken: '' }, 'topics');
      return requested.ok ? requested.value.size : requested.error.violations?.[0]?.field;
    };
    expect([0, 1, 1000, 5000, -1].map(sizeOf)).toEqual([100, 1, 1000, 1000, 'page_size']);
  });

  it('rejects a token of another list, a modified token, and an arbitrary string', () => {
    const first = page({ pageSize: 2 });
    const token = 'items' in first ? first.nextPageToken : '';
    const bytes = Buffer.from(token, 'base64url');
    bytes[bytes.length - 1]! ^= 1;
    expect(page({ pageToken: token }, 'topics?include_internal=true')).toMatchObject({ code: 'INVALID_REQUEST' });
    for (const pageToken of [bytes.toString('base64url'), 'x', 'a'.repeat(10_000), '0', '~', '~abcd']) {
      expect(page({ pageToken })).toMatchObject({ code: 'INVALID_REQUEST', violations: [{ field: 'page_token' }] });
    }
  });

  const noise = [...createHash('shake256', { outputLength: 32_767 }).digest()];
  it.each([
    ['control characters', noise.map((byte) => byte % 32)],
    ['any ASCII characters', noise.map((byte) => byte % 128)],
    ['two-byte characters', noise.slice(0, 16_383).map((byte, index) => 128 + byte * 7 + (noise.at(-index)! % 7))],
  ])('accepts the token after the longest id of %s, and the token fits in a request', (_, codes) => {
    const id = String.fromCharCode(...codes);
    // The position of a group in a list that is ordered by its id.
    const key = JSON.stringify([id, Buffer.from(id).toString('latin1')]);
    const first = requestedPage({ pageSize: 1, pageToken: '' }, 'groups');
    const pageToken = first.ok ? first.value.tokenAfter(key) : '';
    expect(pageToken.length).toBeLessThan(120 * 1024);
    const next = requestedPage({ pageSize: 1, pageToken }, 'groups');
    expect(next.ok && next.value.after === key).toBe(true);
  });

  it('rejects a token that is a decompression bomb', () => {
    const first = requestedPage({ pageSize: 1, pageToken: '' }, 'topics');
    const pageToken = first.ok ? first.value.tokenAfter('x'.repeat(2_000_000)) : '';
    expect(page({ pageToken })).toMatchObject({ violations: [{ field: 'page_token' }] });
  });

  it('allows the page size to change between pages', () => {
    const first = page({ pageSize: 1 });
    const pageToken = 'items' in first ? first.nextPageToken : '';
    expect(page({ pageSize: 3, pageToken })).toMatchObject({ items: ['item1', 'item2', 'item3'] });
  });
});
