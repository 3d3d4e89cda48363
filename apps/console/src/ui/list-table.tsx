import type { ConnectError } from '@connectrpc/connect';
import type { UseQueryResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { Paging } from '../api/use-paged-list';
import { DataTable, type DataTableProps } from './data-table';
import { UnreachableNotice } from './notices';
import { QueryView } from './query-view';

interface ListTableProps<R, T> extends Omit<DataTableProps<T>, 'rows' | 'paging'> {
  /** The result of `usePagedList`, or only a query. */
  readonly list: { readonly query: UseQueryResult<R, ConnectError>; readonly paging?: Paging };
  /** Returns the rows of a response. */
  readonly rows: (response: R) => readonly T[];
}

/** The table of a list method, with its loading and error states, and a warning if some nodes did not respond. */
export function ListTable<R extends object, T>({ list, rows, ...table }: ListTableProps<R, T>): ReactNode {
  const { query, paging } = list;
  return (
    <QueryView query={query}>
      {(response) => (
        <>
          <UnreachableNotice names={(response as { readonly unreachable?: readonly string[] }).unreachable ?? []} />
          <DataTable {...table} rows={rows(response)} {...(paging && { paging })} />
        </>
      )}
    </QueryView>
  );
}
