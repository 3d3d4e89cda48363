import { useState } from 'react';
import type { Paging } from './use-paged-list';

/** Paginates a list that the gateway returns in one response. The result is the `rows` and `paging` of a `DataTable`. */
export function useLocalPages<T>(
  items: readonly T[],
  pageSize = 50,
): { readonly rows: readonly T[]; readonly paging: Paging } {
  const [wanted, setWanted] = useState(1);
  const last = Math.max(1, Math.ceil(items.length / pageSize));
  const page = Math.min(wanted, last);
  return {
    rows: items.slice((page - 1) * pageSize, page * pageSize),
    paging: {
      page,
      previous: page === 1 ? undefined : () => setWanted(page - 1),
      next: page === last ? undefined : () => setWanted(page + 1),
    },
  };
}
