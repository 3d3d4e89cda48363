import { Code, type ConnectError } from '@connectrpc/connect';
import type { UseQueryResult } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Notice } from '../../ui/notices';
import { QueryView } from '../../ui/query-view';

interface HistoryViewProps<T> {
  readonly query: UseQueryResult<T, ConnectError>;
  readonly children: (response: T) => ReactNode;
}

/** A `QueryView` that explains a position which retention has deleted from the metadata log. */
export function HistoryView<T>({ query, children }: HistoryViewProps<T>): ReactNode {
  if (query.error?.code !== Code.OutOfRange) return <QueryView query={query}>{children}</QueryView>;
  return (
    <Notice tone="warning" title="No longer retained">
      The controllers delete old records by <code>metadata.max.retention.ms</code> and{' '}
      <code>metadata.max.retention.bytes</code>, so {query.error.rawMessage}.
    </Notice>
  );
}
