import type { Disk } from '@milena/platform';
import { replaceFile, writeFile } from './small-file';

/** Name of the marker file that exists in a partition directory while the replica is known to have lost records. */
const MISSING_RECORDS_FILE = 'missing-records';
const TEXT =
  'Records that were stored here are missing. To go on without them, remove this file, restart the broker.\n';

/** The marker `missing-records` (see the README). An operator who accepts the loss deletes the file. */
export class MissingRecords {
  constructor(
    private readonly disk: Disk,
    readonly dir: string,
  ) {}

  get path(): string {
    return `${this.dir}/${MISSING_RECORDS_FILE}`;
  }

  get isMarked(): boolean {
    return this.disk.exists(this.path);
  }

  /** Writes the marker file. Resolves when it is durable. */
  markMissing(): Promise<void> {
    return replaceFile(this.disk, this.path, TEXT);
  }

  /** Creates the partition directory with only the marker file in it, without waiting for the disk. */
  createMarked(): void {
    this.disk.makeDirectory(this.dir);
    writeFile(this.disk, this.path, Buffer.from(TEXT));
  }

  resolve(): void {
    this.disk.removeFile(this.path);
  }
}
