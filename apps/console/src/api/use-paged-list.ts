import type { DescMessage, DescMethodUnary, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import type { ConnectError } from '@connectrpc/connect';
import { useQuery } from '@connectrpc/connect-query';
import { keepPreviousData, type UseQueryResult } from '@tanstack/react-query';
import { useState } from 'react';

const PAGE_SIZE = 50;

/** The position in a paginated list. `previous` and `next` are undefined where there is no such page. */
export interface Paging {
  /** Number of the current page, from 1. */
  readonly page: number;
  readonly previous: (() => void) | undefined;
  readonly next: (() => void) | undefined;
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
  const [visited, setVisited] = useState({ key, tokens: [] as readonly string[] });
  const tokens = visited.key === key ? visited.tokens : [];
  const input = { pageSize: PAGE_SIZE, ...request, pageToken: tokens.at(-1) ?? '' };
  const query = useQuery(method, input, { placeholderData: keepPreviousData, ...options });
  const { nextPageToken = '' } = (query.data ?? {}) as { readonly nextPageToken?: string };
  const next = (): void => {
    if (!query.isPlaceholderData) setVisited({ key, tokens: [...tokens, nextPageToken] });
  };
  return {
    query,
    paging: {
      page: tokens.length + 1,
      previous: tokens.length === 0 ? undefined : () => setVisited({ key, tokens: tokens.slice(0, -1) }),
      next: nextPageToken === '' ? undefined : next,
    },
  };
}
