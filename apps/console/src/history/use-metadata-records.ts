import { Code, createClient, type ConnectError } from '@connectrpc/connect';
import { useTransport } from '@connectrpc/connect-query';
import { MetadataService, type ListMetadataRecordsResponse } from '@milena/proto/admin/metadata';
import { useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useEffect, useRef, useState } from 'react';
import { useStream } from '../api/use-stream';
import { listPage, prependRecords, type PageRecords, type PageSelection } from './log-page';

/** The shortest time between two updates of the view. */
const UPDATE_INTERVAL_MS = 300;
/** The shortest time between two lists of a log that grows faster than the view can show. */
const SKIP_INTERVAL_MS = 1_000;
const RETRY_MS = 3_000;
const LASTING_ERRORS = [Code.InvalidArgument, Code.PermissionDenied, Code.OutOfRange];

/** One page of the metadata log. */
export interface MetadataRecords extends PageRecords {
  /** Carries the loading state and the error. Its records may be outdated. */
  readonly query: UseQueryResult<ListMetadataRecordsResponse, ConnectError>;
  /** The `before` of this page as it is now; undefined while it loads. */
  readonly current: string | undefined;
  /** The `before` of the next older page; undefined if there is none. */
  readonly older: string | undefined;
  readonly streamError: ConnectError | undefined;
}

/** Reads a page of the metadata log, and keeps the newest page up to date through a stream. */
export function useMetadataRecords(selection: PageSelection): MetadataRecords {
  const { types, resource, pageSize, before } = selection;
  const client = createClient(MetadataService, useTransport());
  const query = useQuery<ListMetadataRecordsResponse & PageRecords, ConnectError>({
    queryKey: ['metadata records', selection],
    queryFn: ({ signal }) => listPage(client, selection, signal),
    refetchInterval: ({ state: { error } }) => error !== null && !LASTING_ERRORS.includes(error.code) && RETRY_MS,
    refetchOnWindowFocus: false,
    gcTime: 0,
  });
  const { data: page, refetch } = query;
  const empty: PageRecords = { records: [], pinned: [] };
  const listed = { page, shown: page ?? empty, next: page?.highWatermark, isTrimmed: false };
  const [streamed, setStreamed] = useState(listed);
  const { shown, next, isTrimmed } = streamed.page === page ? streamed : listed;
  const { records, pinned } = shown;
  // Messages are collected here, and rendered at intervals.
  const collected = useRef(listed);
  const isScheduled = useRef(false);
  const latest = (): typeof listed => (collected.current.page === page ? collected.current : listed);
  const streamError = useStream(MetadataService.method.watchMetadataRecords, {
    key: before === '' && page !== undefined ? `${types.join()} ${resource} ${query.dataUpdatedAt}` : undefined,
    request: () => ({ types, resource, start: { case: 'startOffset', value: latest().next ?? 0n } as const }),
    async onMessage(message) {
      const last = latest();
      // A stream that is about to be replaced may repeat records of the new page.
      const added = message.records.filter(({ offset = 0n }) => last.next !== undefined && offset >= last.next);
      if (added.length === 0) return;
      collected.current = {
        page,
        shown: prependRecords(last.shown, added.toReversed(), selection),
        next: message.nextOffset,
        isTrimmed: last.isTrimmed || added.length + last.shown.records.length > pageSize,
      };
      if (!isScheduled.current) {
        isScheduled.current = true;
        setTimeout(() => {
          isScheduled.current = false;
          setStreamed(collected.current);
        }, UPDATE_INTERVAL_MS);
      }
      if (added.length < pageSize) return;
      // The stream may be far behind. Listing the newest page skips records that would only scroll past.
      await new Promise((resolve) => setTimeout(resolve, SKIP_INTERVAL_MS));
      await refetch();
    },
  });
  // Retention has overtaken the stream, e.g. while the tab was hidden.
  const isOvertaken = streamError?.code === Code.OutOfRange;
  useEffect(() => {
    if (isOvertaken) void refetch();
  }, [isOvertaken, refetch]);
  const token = page?.nextPageToken === '' ? undefined : page?.nextPageToken;
  // A short page has skipped records that do not match, and only its token continues after them.
  const endsAtLast = isTrimmed || (token !== undefined && records.length === pageSize);
  return {
    query,
    records,
    pinned,
    current: next?.toString(),
    older: endsAtLast ? `${records.at(-1)?.offset}` : token,
    streamError,
  };
}
