import { Code, type ConnectError } from '@connectrpc/connect';
import type { UseQueryResult } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { isGatewayUnreachable } from '../api/describe-error';
import { ErrorNotice, Loading } from './notices';

/** The error of the query's last completed attempt. TanStack Query clears it during a refetch if there is no data. */
export function useLastError(query: UseQueryResult<unknown, ConnectError>): ConnectError | null {
  const [last, setLast] = useState(query.error);
  const error = query.isPending && query.errorUpdateCount > 0 ? last : query.error;
  if (error !== last) setLast(error);
  return error;
}

interface QueryViewProps<T> {
  readonly query: UseQueryResult<T, ConnectError>;
  readonly children: (response: T) => ReactNode;
}

/**
 * Shows the loading state, the error or the response of a query. After a failed refresh the last response stays below
 * the error, unless the resource is gone or the caller may no longer see it.
 */
export function QueryView<T>({ query, children }: QueryViewProps<T>): ReactNode {
  const error = useLastError(query);
  const isGone = error?.code === Code.NotFound || error?.code === Code.PermissionDenied;
  if (query.data === undefined && error === null) return <Loading />;
  return (
    <>
      {/* The banner above every page already reports an unreachable gateway. */}
      {(query.data === undefined || !isGatewayUnreachable(error)) && <ErrorNotice error={error} />}
      {query.data !== undefined && !isGone && children(query.data)}
    </>
  );
}
