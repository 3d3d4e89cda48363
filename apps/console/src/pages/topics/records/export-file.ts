import type { Transport } from '@connectrpc/connect';
import type { Record as KafkaRecord } from '@milena/proto/admin/record';
import { formatBytes, plural } from '../../../format/numbers';
import { readRecords } from './read-records';
import type { ExportFormat } from './record-export';
import type { RecordQuery } from './record-query';

/** The browser holds the file until it is saved. */
export const EXPORT_BYTES_MAX = 256 * 1024 * 1024;
const PAGE_SIZE = 1_000;

/** A part of an export, with the numbers of what is missing from it. */
export interface ExportPage {
  readonly records: readonly KafkaRecord[];
  readonly unavailablePartitionIndexes: readonly number[];
  /** Records that a search could not test. */
  readonly skippedRecordCount: number;
  /** Records that a tail has skipped or has not retained. */
  readonly droppedRecordCount?: number;
}

/** Returns the pages of an export. */
export type ExportSource = (signal: AbortSignal) => AsyncIterable<ExportPage> | Iterable<ExportPage>;

export interface ExportedFile {
  readonly parts: Blob[];
  /** One sentence for each kind of thing that the file lacks. */
  readonly gaps: readonly string[];
}

/** Reads all records of a query. */
export async function* allPages(
  transport: Transport,
  query: RecordQuery,
  signal: AbortSignal,
): AsyncIterable<ExportPage> {
  let pageToken = '';
  do {
    const page = await readRecords(transport, { ...query, pageToken, pageSize: PAGE_SIZE }, signal);
    yield page;
    pageToken = page.nextPageToken;
  } while (pageToken !== '');
}

/** Builds the file, and reports the number of its records after each page. Throws if it exceeds `bytesMax`. */
export async function exportFile(
  pages: ReturnType<ExportSource>,
  { header, lines }: ExportFormat,
  { bytesMax, onProgress }: { readonly bytesMax: number; readonly onProgress: (recordCount: number) => void },
): Promise<ExportedFile> {
  const parts = [new Blob([header])];
  const total = { bytes: 0, records: 0, partitions: 0, untested: 0, dropped: 0, truncated: 0 };
  for await (const { records, ...page } of pages) {
    const part = new Blob(lines(records));
    total.bytes += part.size;
    if (total.bytes > bytesMax) {
      const hint = 'Select fewer records by partition, position or search, or use milena consume.';
      throw new Error(`The export exceeds ${formatBytes(bytesMax)}, so no file was saved. ${hint}`);
    }
    if (part.size > 0) parts.push(part);
    total.records += records.length;
    total.partitions += page.unavailablePartitionIndexes.length;
    total.untested += page.skippedRecordCount;
    total.dropped += page.droppedRecordCount ?? 0;
    total.truncated += records.filter(({ contentOmitted }) => contentOmitted).length;
    onProgress(total.records);
  }
  const gaps = [
    total.partitions > 0 && `It lacks records of ${plural(total.partitions, 'partition')} without an available leader.`,
    total.untested > 0 && `It lacks ${plural(total.untested, 'record')} that the search could not test or decode.`,
    total.dropped > 0 && `It lacks up to ${plural(total.dropped, 'record')} that the tail has not retained.`,
    total.truncated > 0 && `It has only the beginning of ${plural(total.truncated, 'record')} above 2 MiB.`,
  ];
  return { parts, gaps: gaps.filter((gap) => gap !== false) };
}
