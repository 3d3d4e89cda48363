import type { Offset } from '@milena/model';
import { DiskError, type Disk } from '@milena/platform';
import { parseSegmentFileName, segmentFileName } from '../segments/segment-files';

/**
 * The empty file `<offset>.suspect` in a partition directory. It means that recovery found a leader epoch out of order at
 * that offset, and that `PartitionLog.resolveSuspectRecords` has not been called since. The next start might not scan
 * those batches again. The marker is durable after the next flush.
 */
export class SuspectMarker {
  #offset: Offset | undefined;

  /** `names` are the files in the partition directory, sorted. */
  constructor(
    private readonly place: { readonly disk: Disk; readonly dir: string },
    names: readonly string[],
  ) {
    this.#offset = names.map(parseSegmentFileName).find((file) => file?.kind === 'suspect')?.offset;
  }

  /** Undefined when there is no marker. */
  get offset(): Offset | undefined {
    return this.#offset;
  }

  /** Creates the marker at `at`, or moves it down there. On a full disk it exists only in memory. Throws DiskError. */
  lowerTo(at: Offset): void {
    if (this.#offset !== undefined && this.#offset <= at) return;
    this.clear();
    this.#offset = at;
    try {
      this.place.disk.open(this.#path(at), { create: true }).close();
    } catch (error) {
      if (!(error instanceof DiskError && error.isOutOfSpace)) throw error;
    }
  }

  clear(): void {
    if (this.#offset !== undefined) this.place.disk.removeFile(this.#path(this.#offset));
    this.#offset = undefined;
  }

  #path(at: Offset): string {
    return `${this.place.dir}/${segmentFileName(at, 'suspect')}`;
  }
}
