import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import type { ConnectError } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { keepPreviousData, type UseQueryResult } from '@tanstack/react-query';
import { useState } from 'react';

const PAGE_SIZE = 50;

/** The position in a paginated list. `previous` and `next` are undefined where there is no such page. */
export interface Paging {
  /** Number of items on the earlier pages. */
  readonly skipped: number;
  /** Number of items on this page. */
  readonly shown: number;
  /** Number of items on all pages; undefined if it is not known before the last page. */
  readonly total: number | undefined;
  readonly previous: (() => void) | undefined;
  readonly next: (() => void) | undefined;
}

interface PageStart {
  readonly token: string;
  readonly skipped: number;
}

/**
 * Queries one page of a list method (AIP-158), by default 50 items. A change of `request` returns to the first page.
 * The previous page stays visible while another one loads.
 */
export function usePagedList<I extends DescMessage, O extends DescMessage>(
  method: DescMethodUnary<I, O>,
  request: MessageInitShape<I>,
  options: { readonly refetchInterval?: number | false; readonly enabled?: boolean } = {},
): { readonly query: UseQueryResult<MessageShape<O>, ConnectError>; readonly paging: Paging } {
  const key = JSON.stringify(request, (_name, value: unknown) => (typeof value === 'bigint' ? `${value}` : value));
  const [visited, setVisited] = useState({ key, pages: [] as readonly PageStart[] });
  const pages = visited.key === key ? visited.pages : [];
  const { token: pageToken, skipped } = pages.at(-1) ?? { token: '', skipped: 0 };
  const input = { pageSize: PAGE_SIZE, ...request, pageToken };
  const query = useQuery(method, input, { placeholderData: keepPreviousData, ...options });
  const response = (query.data ?? {}) as Readonly<
    Record<string, unknown> & { nextPageToken?: string; totalSize?: number }
  >;
  const { nextPageToken = '', totalSize } = response;
  // The first field of a list response has its items (AIP-132).
  const shown = (response[method.output.fields[0]?.localName ?? ''] as readonly unknown[] | undefined)?.length ?? 0;
  const next = (): void => {
    if (!query.isPlaceholderData)
      setVisited({ key, pages: [...pages, { token: nextPageToken, skipped: skipped + shown }] });
  };
  return {
    query,
    paging: {
      skipped,
      shown,
      total: totalSize ?? (nextPageToken === '' ? skipped + shown : undefined),
      previous: pages.length === 0 ? undefined : () => setVisited({ key, pages: pages.slice(0, -1) }),
      next: nextPageToken === '' ? undefined : next,
    },
  };
}
