import { offset, type Offset } from '@milena/model';
import type { PartitionLogOptions } from '../partition-log-types';

/**
 * The empty file `tiered-<offset>` in a partition directory: the log is tiered, and has this log start offset. The first
 * segment of such a log says nothing about its start, and log-start-offset-checkpoint may be stale or missing. A start
 * that is too high would make the leader delete remote records. Like an `OffsetMarker`, the file needs no free space
 * and is not synced.
 */
export class LogStartMarker {
  #offset: Offset | undefined;
  /** The name of the file, if there is one. */
  #name: string | undefined;

  /** `names` are the files in the partition directory. */
  constructor(
    private readonly options: Pick<PartitionLogOptions, 'disk' | 'dir'>,
    names: readonly string[],
  ) {
    // A directory that was copied over another may have several markers. The lowest offset deletes nothing.
    const [lowest, ...others] = names
      .map((name) => ({ name, at: Number(/^tiered-(\d{1,16})$/.exec(name)?.[1]) }))
      .filter(({ at }) => Number.isSafeInteger(at))
      .sort((left, right) => left.at - right.at);
    for (const { name } of others) options.disk.removeFile(`${options.dir}/${name}`);
    this.#name = lowest?.name;
    this.#offset = lowest && offset(lowest.at);
  }

  /** The log start offset of a tiered log; undefined if the log is not tiered. */
  get offset(): Offset | undefined {
    return this.#offset;
  }

  /**
   * Stores the log start offset, or removes the marker. For a log without a directory, call it again once there is one.
   * Throws DiskError.
   */
  set(at: Offset | undefined): void {
    const { disk, dir } = this.options;
    const name = at === undefined || (this.#name === undefined && !disk.exists(dir)) ? undefined : `tiered-${at}`;
    if (name === undefined) {
      if (this.#name !== undefined) disk.removeFile(`${dir}/${this.#name}`);
    } else if (this.#name === undefined) disk.open(`${dir}/${name}`, { create: true }).close();
    else if (this.#name !== name) disk.rename(`${dir}/${this.#name}`, `${dir}/${name}`);
    this.#name = name;
    this.#offset = at;
  }
}
