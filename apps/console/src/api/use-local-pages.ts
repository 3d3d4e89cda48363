import { useState } from 'react';
import type { Paging } from './use-paged-list';

/** The place of the items that the browser holds in a longer list. */
export interface ListWindow extends Pick<Paging, 'previous' | 'next'> {
  /** Number of items before the window. */
  readonly skipped: number;
  /** Whether the window is known to end the list. */
  readonly isLast: boolean;
  /** Whether the user came from the next window, and expects the last page. */
  readonly startsAtEnd: boolean;
}

const COMPLETE_LIST: ListWindow = {
  skipped: 0,
  isLast: true,
  startsAtEnd: false,
  previous: undefined,
  next: undefined,
};

/**
 * Paginates items that the browser holds. The result is the `rows` and `paging` of a `DataTable`. Paging past an end of
 * the items moves `window`; the caller must then remount.
 */
export function useLocalPages<T>(
  items: readonly T[],
  pageSize = 50,
  window = COMPLETE_LIST,
): { readonly rows: readonly T[]; readonly paging: Paging } {
  const [wanted, setWanted] = useState(window.startsAtEnd ? Infinity : 1);
  const last = Math.max(1, Math.ceil(items.length / pageSize));
  const page = Math.min(wanted, last);
  const rows = items.slice((page - 1) * pageSize, page * pageSize);
  return {
    rows,
    paging: {
      skipped: window.skipped + (page - 1) * pageSize,
      shown: rows.length,
      total: window.isLast ? window.skipped + items.length : undefined,
      previous: page === 1 ? window.previous : () => setWanted(page - 1),
      next: page === last ? window.next : () => setWanted(page + 1),
    },
  };
}
