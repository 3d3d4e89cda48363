import type { MessageShape } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { CommandFailure, type Column, type GatewayOptions } from '@milena/cli-runtime';
import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { RecordSchema, IsolationLevel, RecordService } from '@milena/proto/admin/record';
import { reportTime } from '../report-time';
import { timeCell } from '../time-cell';

const CELL_CHARACTERS_MAX = 100;
const PAGE_SIZE_MAX = 1_000;
const PARTITIONS_NAMED_MAX = 20;

export interface SearchOptions extends GatewayOptions {
  readonly key?: string;
  readonly value?: string;
  readonly header?: string;
  readonly regex: boolean;
  readonly partition: readonly number[];
  /** Milliseconds since the Unix epoch. */
  readonly since?: number;
  readonly newest?: number;
  readonly uncommitted: boolean;
  readonly count: number;
}

type FoundRecord = MessageShape<typeof RecordSchema>;

const COLUMNS: readonly Column<FoundRecord>[] = [
  { heading: 'PARTITION', cell: ({ partitionIndex }) => partitionIndex },
  { heading: 'OFFSET', cell: ({ offset }) => String(offset) },
  { heading: 'TIME', cell: ({ time }) => timeCell(time) },
  { heading: 'KEY', cell: (record) => cellOf(record.decodedKey?.json || record.keyData.value, record.keySizeBytes) },
  {
    heading: 'VALUE',
    cell: (record) => cellOf(record.decodedValue?.json || record.valueData.value, record.valueSizeBytes),
  },
];

/**
 * `milena topic search`: prints the matches, and on standard error how much was scanned. If partitions were
 * unavailable, it prints the matches of the others and then fails, because the result is incomplete.
 */
export async function searchRecords(topic: string, text: string | undefined, options: SearchOptions): Promise<void> {
  const { key = '', value = '', header = '', regex, count } = options;
  if (!text && key + value + header === '')
    throw new CommandFailure(2, 'give a text to find, or one of --key, --value and --header');
  if (count === 0) throw new CommandFailure(2, '--count 0: must be at least 1');
  reportTime('--since', options.since);
  const request = {
    parent: `topics/${topic}`,
    partitionIndexes: [...options.partition],
    start: { position: startOf(options) },
    isolationLevel: options.uncommitted ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED,
    filter: { text: text ?? '', key, value, header, regex },
  };
  const records: FoundRecord[] = [];
  const unavailable: number[] = [];
  const totals = { scanned: 0, skipped: 0, pageToken: '' };
  await withGateway(options, async (gateway) => {
    do {
      const pageSize = Math.min(count - records.length, PAGE_SIZE_MAX);
      const page = await gateway
        .client(RecordService)
        .searchRecords({ ...request, pageSize, pageToken: totals.pageToken });
      records.push(...page.records);
      unavailable.push(...page.unavailablePartitionIndexes);
      totals.scanned += page.scannedRecordCount;
      totals.skipped += page.skippedRecordCount;
      totals.pageToken = page.nextPageToken;
    } while (totals.pageToken !== '' && records.length < count);
  });
  await printMessages(options.output, RecordSchema, records, COLUMNS);
  const notes = [
    `Found ${records.length} of ${totals.scanned} scanned records.`,
    ...(totals.skipped > 0 ? [`${totals.skipped} records were too large to search, or were not decoded.`] : []),
    ...(totals.pageToken === '' ? [] : ['There may be more; raise --count to search further.']),
  ];
  process.stderr.write(`${notes.join(' ')}\n`);
  if (unavailable.length > 0) throw incompleteSearch(topic, unavailable);
}

function incompleteSearch(topic: string, unavailable: readonly number[]): CommandFailure {
  const more = unavailable.length - PARTITIONS_NAMED_MAX;
  const named = unavailable.slice(0, PARTITIONS_NAMED_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '');
  const problem = `these partitions of topic '${topic}' have no available leader: ${named}`;
  return new CommandFailure(
    1,
    `the search is incomplete, because ${problem}. Run 'milena cluster health' for the cause`,
  );
}

function startOf({ since, newest }: SearchOptions) {
  if (since !== undefined) return { case: 'time', value: timestampFromMs(since) } as const;
  return { case: newest === undefined ? 'offset' : 'newest', value: BigInt(newest ?? 0) } as const;
}

/**
 * Formats a key or value as one short line.
 * `completeBytes` is 0 unless the gateway has truncated the record.
 */
function cellOf(data: string | Uint8Array | undefined, completeBytes: number): string {
  if (data === undefined) return '(null)';
  if (typeof data !== 'string') return `(${completeBytes || data.length} bytes)`;
  return data.slice(0, CELL_CHARACTERS_MAX).replace(/\s/g, ' ') + (data.length > CELL_CHARACTERS_MAX ? '...' : '');
}
