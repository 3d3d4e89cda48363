import type { OutputFormat } from '@milena/cli-runtime';
import { historyRecord, metadataHistory, type HistoryRecord } from '@milena/metadata-history';
import { storedBatches, storedFiles, type StoredFile } from '@milena/raft-driver';
import { sleep, type Disk, type Platform } from '@milena/platform';
import { logFailure, printRecord } from './metadata-records';
import { storagePlatform } from '../storage/storage-platform';

/** Poll interval of `--follow`. */
const POLL_INTERVAL_MS = 200;

export interface TailOptions {
  /** Number of records to print from the end of the log. */
  readonly lines: number;
  readonly follow?: true;
  readonly output: OutputFormat;
}

/** `milena metadata tail [path]`: prints the last records and, with `--follow`, new records until interrupted. */
export async function tailMetadata(path: string, { lines, follow, output }: TailOptions): Promise<void> {
  const { disk, timers } = storagePlatform();
  try {
    const last: HistoryRecord[] = [];
    let next = 0;
    for (const record of metadataHistory(disk, path)) {
      if (record.snapshot === undefined) next = record.offset + 1;
      last.push(record);
      if (last.length > lines) last.shift();
    }
    for (const record of last) await printRecord(record, output);
    if (follow === true) await followLog({ disk, timers }, { path, next, output });
  } catch (cause) {
    throw logFailure(cause);
  }
}

async function followLog(
  { disk, timers }: { readonly disk: Disk; readonly timers: Platform['timers'] },
  { path, next: first, output }: { readonly path: string; readonly next: number; readonly output: OutputFormat },
): Promise<never> {
  let next = first;
  let place: { readonly file: StoredFile; position: number } | undefined;
  for (;;) {
    const segments = storedFiles(disk, path).filter(({ snapshot }) => snapshot === undefined);
    // Read the last segment whose base offset is at most `next`. If the log was trimmed or replaced by a snapshot,
    // continue at its first segment.
    const file = segments.findLast(({ offset }) => offset <= next) ?? segments[0];
    if (file !== undefined) {
      if (place?.file.path !== file.path) place = { file, position: 0 };
      for (const { records, position } of storedBatches(disk, file, next, place.position)) {
        place.position = position;
        for (const stored of records) {
          if (stored.offset < next) continue;
          next = stored.offset + 1;
          await printRecord(historyRecord(stored), output);
        }
      }
    }
    await sleep(timers, POLL_INTERVAL_MS);
  }
}
