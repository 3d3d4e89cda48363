import type { Disk } from '@milena/platform';
import { replaceFile } from './small-file';

/** Name of the file that stands in a partition's folder while records are missing that were stored there. */
const MISSING_RECORDS_FILE = 'missing-records';

/**
 * Says, over restarts too, that a partition's folder has lost records: its log must not lead as if it had never had them.
 * Whoever has them again calls `resolve`; an operator who gives them up removes the file.
 */
export class MissingRecords {
  constructor(
    private readonly disk: Disk,
    readonly folder: string,
  ) {}

  get path(): string {
    return `${this.folder}/${MISSING_RECORDS_FILE}`;
  }

  get isNoted(): boolean {
    return this.disk.exists(this.path);
  }

  /** Resolves when the file is durable. */
  note(): Promise<void> {
    const text =
      'Records that were stored here are missing. To go on without them, remove this file, restart the broker.\n';
    return replaceFile(this.disk, this.path, text);
  }

  resolve(): void {
    this.disk.removeFile(this.path);
  }
}
