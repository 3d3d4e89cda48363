import { requestedPage, type AdminCall, type AdminRequest, type AdminResponse } from '@milena/admin-api';
import { failure, success, type Result } from '@milena/model';
import type { RecordService } from '@milena/proto/admin/record';
import type { GatewayContext } from '../gateway-context';
import { requestedMs } from '../requests/timestamp-field';
import { parseBackwardCursor } from './backward-cursor';
import { BackwardScan } from './backward-scan';
import type { BatchScanner } from './batch-scanner';
import { PartitionReader } from './partition-reader';
import { readOptions, requestedPosition } from './read-options';
import { recordFilter, type RecordTest } from './record-filter';
import { RecordPage, type PageLimits } from './record-page';
import type { RecordSerdes } from './record-serdes';
import { parseCursor, TopicScan } from './scan-topic';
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

/** A page, and the fields that the responses of both methods have. */
interface ReadPage {
  readonly page: RecordPage;
  readonly nextPageToken: string;
  readonly unavailablePartitionIndexes: number[];
}

/** Serves ListRecords and SearchRecords, at most `admin.max.record.reads` calls at a time. */
export class RecordLister {
  #inFlight = 0;

  constructor(
    private readonly context: GatewayContext,
    private readonly scanner: BatchScanner,
    private readonly serdes: RecordSerdes,
  ) {}

  async list(request: ListRequest, call: AdminCall): AdminResponse<typeof RecordService, 'listRecords'> {
    const read = await this.#limited(() =>
      this.#readPage(request, { timeMs: DURATION_MS.default, filter: undefined }, call),
    );
    if (!read.ok) return read;
    const { page, ...common } = read.value;
    return success({ ...common, records: page.records });
  }

  async search(request: SearchRequest, call: AdminCall): AdminResponse<typeof RecordService, 'searchRecords'> {
    const read = await this.#limited(async () => {
      const search = requestedSearch(request);
      return search.ok ? this.#readPage(request, search.value, call) : search;
    });
    if (!read.ok) return read;
    const { page, ...common } = read.value;
    return success({
      ...common,
      records: page.records,
      scannedRecordCount: page.scannedRecords,
      scannedBytes: page.scannedBytes,
      skippedRecordCount: page.skippedRecords,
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
  ): Promise<Result<ReadPage>> {
    const { clock } = this.context.platform;
    const deadlineMs = clock.monotonicMs() + timeMs;
    const isBackward = 'newestFirst' in request && request.newestFirst;
    const options = readOptions(request, isBackward ? { newest: 0 } : { offset: 0 });
    const end = 'filter' in request ? requestedPosition(request.end) : undefined;
    const found = await TopicLeaders.of(this.context, request.parent, call);
    if (!found.ok) return found;
    const leaders = found.value;
    const partitions = leaders.select(request.partitionIndexes);
    if (!partitions.ok) return partitions;
    const listing = [
      leaders.topic.id,
      request.partitionIndexes,
      options,
      end,
      'filter' in request ? request.filter : isBackward,
      request.keySerde,
      request.valueSerde,
    ];
    const parse = (key: string) => (isBackward ? parseBackwardCursor(key, partitions.value) : parseCursor(key));
    const paging = requestedPage(request, JSON.stringify(listing), (key) => parse(key) !== undefined);
    if (!paging.ok) return paging;
    const decoder = await this.serdes.decoder(request, call);
    if (!decoder.ok) return decoder;
    const { size, after } = paging.value;
    const page = new RecordPage({ ...budgets, records: size }, filter);
    const reader = new PartitionReader(leaders, this.scanner, decoder.value, options.readCommitted);
    const scan = { reader, start: options.start, clock, partitions: partitions.value, page, deadlineMs };
    const next = await (isBackward ? new BackwardScan(scan, size) : new TopicScan(scan, end)).run(after);
    if (!next.ok) return next;
    const [error] = reader.skipped.values();
    // An empty page would look like an empty topic to a caller who reads only the records.
    if (error !== undefined && reader.skipped.size === partitions.value.length && page.records.length === 0)
      return { ok: false, error };
    return success({
      page,
      nextPageToken: next.value === undefined ? '' : paging.value.tokenAfter(next.value),
      unavailablePartitionIndexes: [...reader.skipped.keys()].sort((left, right) => left - right),
    });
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
