import { failure, success, type Result } from '@milena/model';
import type { RecordService } from '@milena/proto/admin/record';
import type { AdminCall, AdminRequest, AdminResponse } from '../admin-method';
import type { GatewayContext } from '../gateway-context';
import { requestedPage } from '../requests/paging';
import { requestedMs } from '../requests/timestamp-field';
import type { BatchScanner } from './batch-scanner';
import { readOptions } from './read-options';
import { recordFilter, type RecordTest } from './record-filter';
import { RecordPage, type PageLimits } from './record-page';
import { cursorKey, parseCursor, TopicScan } from './scan-topic';
import { TopicLeaders } from './topic-leaders';

const DURATION_MS = { default: 5_000, max: 20_000 };
const SCANNED_RECORDS_MAX = 1_000_000;
const SCANNED_BYTES_MAX = 256 * 1024 * 1024;

type ListRequest = AdminRequest<typeof RecordService, 'listRecords'>;
type SearchRequest = AdminRequest<typeof RecordService, 'searchRecords'>;

/** What a search adds to a listing. */
interface Search {
  readonly filter: RecordTest | undefined;
  readonly budgets?: PageLimits;
  readonly timeMs: number;
}

/** Serves ListRecords and SearchRecords, at most `admin.max.record.reads` calls at a time. */
export class RecordLister {
  #inFlight = 0;

  constructor(
    private readonly context: GatewayContext,
    private readonly scanner: BatchScanner,
  ) {}

  async list(request: ListRequest, call: AdminCall): AdminResponse<typeof RecordService, 'listRecords'> {
    const read = await this.#limited(() =>
      this.#readPage(request, { timeMs: DURATION_MS.default, filter: undefined }, call),
    );
    return read.ok ? success({ records: read.value.page.records, nextPageToken: read.value.nextPageToken }) : read;
  }

  async search(request: SearchRequest, call: AdminCall): AdminResponse<typeof RecordService, 'searchRecords'> {
    const read = await this.#limited(async () => {
      const search = requestedSearch(request);
      return search.ok ? this.#readPage(request, search.value, call) : search;
    });
    if (!read.ok) return read;
    const { records, scannedRecords, scannedBytes, skippedRecords } = read.value.page;
    return success({
      records,
      scannedRecordCount: scannedRecords,
      scannedBytes,
      skippedRecordCount: skippedRecords,
      nextPageToken: read.value.nextPageToken,
    });
  }

  async #limited<Value>(read: () => Promise<Result<Value>>): Promise<Result<Value>> {
    if (this.#inFlight >= this.context.server.number('admin.max.record.reads')) {
      const message = `this gateway is serving ${this.#inFlight} reads of records (admin.max.record.reads); retry later`;
      return failure('THROTTLING_QUOTA_EXCEEDED', message);
    }
    this.#inFlight += 1;
    return read().finally(() => (this.#inFlight -= 1));
  }

  async #readPage(
    request: ListRequest | SearchRequest,
    { filter, budgets, timeMs }: Search,
    call: AdminCall,
  ): Promise<Result<{ page: RecordPage; nextPageToken: string }>> {
    const { clock } = this.context.platform;
    const deadlineMs = clock.monotonicMs() + timeMs;
    const options = readOptions(request, { offset: 0 });
    const found = await TopicLeaders.of(this.context, request.parent, call);
    if (!found.ok) return found;
    const leaders = found.value;
    const partitions = leaders.select(request.partitionIndexes);
    if (!partitions.ok) return partitions;
    const listing = [leaders.topic.id, request.partitionIndexes, options, 'filter' in request && request.filter];
    const paging = requestedPage(request, JSON.stringify(listing), (key) => parseCursor(key) !== undefined);
    if (!paging.ok) return paging;
    const page = new RecordPage({ ...budgets, records: paging.value.size }, filter);
    const parts = { leaders, scanner: this.scanner, clock, partitions: partitions.value, page, deadlineMs };
    const cursor = await new TopicScan({ ...options, ...parts }).run(parseCursor(paging.value.after ?? ''));
    if (!cursor.ok) return cursor;
    return success({ page, nextPageToken: cursor.value ? paging.value.tokenAfter(cursorKey(cursor.value)) : '' });
  }
}

function requestedSearch(request: SearchRequest): Result<Search> {
  const { maxScannedRecords: records, maxScannedBytes: bytes, maxDuration } = request;
  const timeMs = maxDuration === undefined ? 0 : requestedMs(maxDuration);
  const filter = recordFilter(request.filter);
  if (!filter.ok) return filter;
  return success({
    filter: filter.value,
    budgets: {
      scannedRecords: Math.min(records || Infinity, SCANNED_RECORDS_MAX),
      scannedBytes: Math.min(bytes || Infinity, SCANNED_BYTES_MAX),
    },
    timeMs: Math.min(timeMs || DURATION_MS.default, DURATION_MS.max),
  });
}
