import { offset, ZERO_OFFSET, type Offset } from '@milena/model';
import type { PartitionLogOptions } from '../partition-log-types';

const MARKER_NAME = /^purged-(\d{1,16})$/;

/**
 * The empty file `purged-<offset>` in a partition directory, which stores the log's purge offset (decision 74). A log
 * that lacks no tombstone and no transaction marker has no such file. The file needs no free space, and is not synced:
 * it is created before the change that it describes, and journaling file systems persist the changes of one directory
 * in order.
 */
export class PurgeMarker {
  #offset = ZERO_OFFSET;

  /** `names` are the files in the partition directory. */
  constructor(
    private readonly options: Pick<PartitionLogOptions, 'disk' | 'dir'>,
    names: readonly string[],
  ) {
    // A directory that was copied over another may have several markers.
    for (const name of names) {
      const at = Number(MARKER_NAME.exec(name)?.[1]);
      if (Number.isSafeInteger(at) && at > this.#offset) this.#offset = offset(at);
    }
  }

  get offset(): Offset {
    return this.#offset;
  }

  /** Creates the marker at `at`, or moves it up there. Throws DiskError. */
  raiseTo(at: Offset): void {
    if (at <= this.#offset) return;
    const { disk, dir } = this.options;
    const former = `${dir}/purged-${this.#offset}`;
    const next = `${dir}/purged-${at}`;
    if (disk.exists(former)) disk.rename(former, next);
    else disk.open(next, { create: true }).close();
    this.#offset = at;
  }
}
