import { CommandFailure, dataText, isoTime, type OutputFormat } from '@milena/cli-runtime';
import { imageRecords } from '@milena/metadata';
import { metadataAt, shownFields, type HistoryPoint, type MetadataMoment } from '@milena/metadata-history';
import { reportTime } from '../report-time';
import { logFailure } from './metadata-records';
import { storagePlatform } from '../storage/storage-platform';

/**
 * `milena metadata at <offset or time> [path]`: prints the metadata image at that point, as the records of a snapshot.
 */
export async function metadataAtCommand(point: string, path: string, options: { output: OutputFormat }): Promise<void> {
  const { image, timestamp } = readMoment(parsePoint(point), path);
  const { offset, epoch } = image.provenance;
  const at = { offset, epoch, ...(timestamp === undefined ? {} : { timestamp }) };
  if (options.output === 'table') {
    const time = timestamp === undefined ? 'before the first record' : new Date(timestamp).toISOString();
    process.stdout.write(`as of offset ${offset}, epoch ${epoch}, ${time}\n`);
    for (const { type, ...fields } of imageRecords(image)) {
      process.stdout.write(`${type} ${JSON.stringify(shownFields(fields))}\n`);
    }
    return;
  }
  const { output } = options;
  const records = Array.from(imageRecords(image), (record) => shownFields(record));
  process.stdout.write(await dataText(output, output === 'ndjson' ? records : { ...at, records }));
}

function readMoment(point: HistoryPoint, path: string): MetadataMoment {
  try {
    return metadataAt(storagePlatform().disk, path, point);
  } catch (cause) {
    if (cause instanceof RangeError) throw new CommandFailure(3, cause.message, { cause });
    throw logFailure(cause);
  }
}

/** Parses an offset (up to 11 digits), milliseconds since the Unix epoch (12 to 15 digits) or an ISO 8601 time. */
export function parsePoint(text: string): HistoryPoint {
  if (/^\d{1,11}$/.test(text)) return { offset: Number(text) };
  const timestamp = /^\d{12,15}$/.test(text) ? Number(text) : isoTime(text);
  reportTime(text, timestamp);
  if (timestamp !== undefined) return { timestamp };
  throw new CommandFailure(2, `${text}: must be an offset or a time, such as 2026-11-22T07:00:00Z`);
}
