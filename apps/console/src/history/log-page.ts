import type { Client } from '@connectrpc/connect';
import type { ListMetadataRecordsResponse, MetadataLogRecord, MetadataService } from '@milena/proto/admin/metadata';

/** Selects a page of the metadata log. */
export interface PageSelection {
  /** Record types; empty for all. */
  readonly types: string[];
  /** The record types, among `types`, that stay visible when other records push them off the page. */
  readonly pinnedTypes: string[];
  readonly resource: string;
  readonly pageSize: number;
  /** Where the page ends: an offset, exclusive, or a page token. If empty, the page follows the end of the log. */
  readonly before: string;
}

/** The records of a page of the metadata log. */
export interface PageRecords {
  /** At most `pageSize` records, newest first. */
  readonly records: readonly MetadataLogRecord[];
  /** At most `pageSize` records of `pinnedTypes` that are older than `records`, newest first. */
  readonly pinned: readonly MetadataLogRecord[];
}

/** Lists a page and, if it is full, the pinned records before it. Rejects with a `ConnectError`. */
export async function listPage(
  client: Client<typeof MetadataService>,
  { types, pinnedTypes, resource, pageSize, before }: PageSelection,
  signal: AbortSignal,
): Promise<ListMetadataRecordsResponse & PageRecords> {
  const request = { resource, pageSize, newestFirst: true };
  const endAt = (value: bigint) => ({ end: { case: 'endOffset', value } as const });
  const position = /^\d{1,18}$/.test(before) ? endAt(BigInt(before)) : { pageToken: before };
  const page = await client.listMetadataRecords({ ...request, types, ...position }, { signal });
  const oldest = page.records[pageSize - 1]?.offset;
  if (oldest === undefined || pinnedTypes.length === 0) return { ...page, pinned: [] };
  const older = await client.listMetadataRecords({ ...request, types: pinnedTypes, ...endAt(oldest) }, { signal });
  return { ...page, pinned: older.records };
}

/** Adds newer records, newest first, to the top of a page. */
export function prependRecords(
  { records, pinned }: PageRecords,
  added: readonly MetadataLogRecord[],
  { pinnedTypes, pageSize }: Pick<PageSelection, 'pinnedTypes' | 'pageSize'>,
): PageRecords {
  const all = [...added, ...records];
  const displaced = all.slice(pageSize).filter(({ type }) => pinnedTypes.includes(type));
  return { records: all.slice(0, pageSize), pinned: [...displaced, ...pinned].slice(0, pageSize) };
}
