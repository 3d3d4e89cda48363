import type { OutputFormat } from '@milena/cli-runtime';
import { metadataHistory } from '@milena/metadata-history';
import { logFailure, printRecord } from './metadata-records';
import { storagePlatform } from '../storage/storage-platform';

export interface DumpOptions {
  /** First offset to print. */
  readonly from: number;
  readonly output: OutputFormat;
}

/** `milena metadata dump [path]`: prints every record of a log directory, segment or snapshot. Read-only. */
export async function dumpMetadata(path: string, { from, output }: DumpOptions): Promise<void> {
  try {
    for (const record of metadataHistory(storagePlatform().disk, path, from)) await printRecord(record, output);
  } catch (cause) {
    throw logFailure(cause);
  }
}
