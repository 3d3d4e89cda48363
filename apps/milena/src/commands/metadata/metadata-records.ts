import { CommandFailure, dataText, type OutputFormat } from '@milena/cli-runtime';
import { UnsupportedMetadataRecord } from '@milena/metadata';
import { UnreadableMetadataLog } from '@milena/raft-driver';
import { shownFields, type HistoryRecord } from '@milena/metadata-history';

/**
 * Runs `read` and converts metadata log errors to a CommandFailure: exit code 3 if the log is missing, 1 if it is
 * corrupt.
 */
export function readingLog<T>(read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw logFailure(cause);
  }
}

/**
 * Converts the error of an unreadable or unsupported metadata log to a CommandFailure. Returns other errors unchanged.
 */
export function logFailure(cause: unknown): unknown {
  if (cause instanceof UnsupportedMetadataRecord) return new CommandFailure(1, cause.message, { cause });
  if (!(cause instanceof UnreadableMetadataLog)) return cause;
  return new CommandFailure(cause.reason === 'missing' ? 3 : 1, cause.message, { cause });
}

/** Prints one record. Format `json` prints one line per record, like `ndjson`, because a log can be long. */
export async function printRecord(record: HistoryRecord, output: OutputFormat): Promise<void> {
  process.stdout.write(output === 'table' ? recordLine(record) : await recordText(record, output));
}

/** Formats a record as a line of a table, with its line break. */
export function recordLine({ offset, epoch, timestamp, type, fields, snapshot }: HistoryRecord): string {
  const time = new Date(timestamp).toISOString();
  const place = snapshot === undefined ? '' : `  snapshot ${snapshot}`;
  return `${String(offset).padStart(8)}  ${String(epoch).padStart(4)}  ${time}  ${type} ${JSON.stringify(shownFields(fields))}${place}\n`;
}

function recordText(record: HistoryRecord, output: Exclude<OutputFormat, 'table'>): Promise<string> {
  return dataText(output === 'yaml' ? 'yaml' : 'ndjson', [recordData(record)]);
}

/** Flattens a record for JSON or YAML output: its position, its fields and its trace context. */
export function recordData(record: HistoryRecord): Readonly<Record<string, unknown>> {
  const { offset, epoch, timestamp, type, fields, traceparent, snapshot } = record;
  return {
    offset,
    epoch,
    timestamp,
    type,
    ...shownFields(fields),
    ...(traceparent === undefined ? {} : { traceparent }),
    ...(snapshot === undefined ? {} : { snapshot }),
  };
}
