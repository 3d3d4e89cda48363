import { crc32c } from '@milena/bytes';
import { success, type Result } from '@milena/model';
import { invalidField } from './invalid-field';

const DEFAULT_SIZE = 100;
const MAX_SIZE = 1000;
const CHECKSUM_BYTES = 4;

/** The pagination fields of a list request (AIP-158). */
export interface PageFields {
  readonly pageSize: number;
  readonly pageToken: string;
}

/** The validated page size and position of a list request. */
export interface PageRequest {
  /** Maximum number of items on the page. */
  readonly size: number;
  /** Key of the last item of the previous page; undefined for the first page. */
  readonly after: string | undefined;
  /** Returns the token of the page that starts after the item with this key. */
  tokenAfter(key: string): string;
}

/**
 * Validates the pagination fields of a request. `listing` identifies the list and all its filters; a token is valid
 * only for the listing that issued it. The token's checksum detects mistakes but can be forged, so `isKey` validates
 * the key in the token.
 */
export function requestedPage(
  { pageSize, pageToken }: PageFields,
  listing: string,
  isKey: (key: string) => boolean = () => true,
): Result<PageRequest> {
  const size = pageSize === 0 ? DEFAULT_SIZE : Math.min(pageSize, MAX_SIZE);
  const after = pageToken === '' ? undefined : keyIn(pageToken, listing);
  if (pageToken !== '' && (after === undefined || !isKey(after))) {
    return invalidField('page_token', 'was not returned by this list request with the same filters');
  }
  return success({ size, after, tokenAfter: (key) => tokenOf(key, listing) });
}

/** Whether the key in a page token is a broker id or partition index. */
export function isNumberKey(key: string): boolean {
  return /^\d{1,10}$/.test(key);
}

/**
 * Returns one page of `items`, which must start after `page.after`, and the next page's token (empty on the last page).
 */
export function pageOf<T>(
  items: Iterable<T>,
  page: PageRequest,
  key: (item: T) => string,
): { readonly items: readonly T[]; readonly nextPageToken: string } {
  const found: T[] = [];
  for (const item of items) {
    if (found.length === page.size) {
      const last = found[found.length - 1] as T;
      return { items: found, nextPageToken: page.tokenAfter(key(last)) };
    }
    found.push(item);
  }
  return { items: found, nextPageToken: '' };
}

function tokenOf(key: string, listing: string): string {
  const bytes = Buffer.from(key);
  const token = Buffer.alloc(CHECKSUM_BYTES + bytes.length);
  token.writeUInt32BE(checksum(bytes, listing));
  bytes.copy(token, CHECKSUM_BYTES);
  return token.toString('base64url');
}

/** Extracts the key from a page token; undefined if the token is invalid. */
function keyIn(text: string, listing: string): string | undefined {
  const token = Buffer.from(text, 'base64url');
  if (token.length < CHECKSUM_BYTES) return undefined;
  const bytes = token.subarray(CHECKSUM_BYTES);
  return token.readUInt32BE() === checksum(bytes, listing) ? bytes.toString() : undefined;
}

function checksum(key: Buffer, listing: string): number {
  return crc32c(Buffer.concat([Buffer.from(`${listing}\0`), key])) >>> 0;
}
