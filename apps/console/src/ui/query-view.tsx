import { Code, type ConnectError } from '@connectrpc/connect';
import type { UseQueryResult } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { isGatewayUnreachable } from '../api/describe-error';
import { Age } from './age';
import { Empty, ErrorNotice, Loading } from './notices';
import { useHasLasted } from './use-has-lasted';

/** A refresh that takes this long marks the previous response as stale. */
const SLOW_REFRESH_MS = 10_000;

/** The error of the query's last completed attempt. TanStack Query clears it during a refetch if there is no data. */
export function useLastError(query: UseQueryResult<unknown, ConnectError>): ConnectError | null {
  const [last, setLast] = useState(query.error);
  const error = query.isPending && query.errorUpdateCount > 0 ? last : query.error;
  if (error !== last) setLast(error);
  return error;
}

/** Whether the last refresh of a query has failed, or the current one is overdue. */
export function useIsStale(query: UseQueryResult<unknown, ConnectError>): boolean {
  return useHasLasted(query.isFetching, SLOW_REFRESH_MS) || query.isError;
}

interface QueryViewProps<T> {
  readonly query: UseQueryResult<T, ConnectError>;
  readonly children: (response: T) => ReactNode;
}

/**
 * Shows the loading state, the error or the response of a query. After a failed refresh the last response stays, with
 * its age and without status colours, unless the resource is gone or the caller may no longer see it.
 */
export function QueryView<T>({ query, children }: QueryViewProps<T>): ReactNode {
  const error = useLastError(query);
  const isStale = useIsStale(query);
  const isGone = error?.code === Code.NotFound || error?.code === Code.PermissionDenied;
  // The banner above every page reports an unreachable gateway.
  const notice = !isGatewayUnreachable(error) && <ErrorNotice error={error} />;
  if (query.data === undefined && error === null) return <Loading />;
  if (query.data === undefined || isGone) return notice || <Empty>Unknown until the gateway responds.</Empty>;
  return (
    <>
      {notice}
      {isStale && !query.isPlaceholderData && (
        <p className="stale muted">
          Stale: as of <Age timeMs={query.dataUpdatedAt} />
        </p>
      )}
      {children(query.data)}
    </>
  );
}
