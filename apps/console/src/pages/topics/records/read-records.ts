import { createClient, type Transport } from '@connectrpc/connect';
import { RecordService, type SearchRecordsResponse } from '@milena/proto/admin/record';
import type { RecordQuery } from './record-query';

/** Short calls report progress often, and end soon after the user has stopped the search. */
const CALL_DURATION = { seconds: 1n };

/** A page of a listing or of a search. */
export type RecordPage = Omit<SearchRecordsResponse, '$typeName'>;

/** Reads one page of a query, with ListRecords or SearchRecords. */
export async function readRecords(
  transport: Transport,
  request: RecordQuery & { readonly pageToken: string; readonly pageSize: number },
  signal: AbortSignal,
): Promise<RecordPage> {
  const client = createClient(RecordService, transport);
  if (request.filter !== undefined) return client.searchRecords({ ...request, maxDuration: CALL_DURATION }, { signal });
  const page = await client.listRecords(request, { signal });
  return { ...page, scannedRecordCount: 0, scannedBytes: 0, skippedRecordCount: 0 };
}
