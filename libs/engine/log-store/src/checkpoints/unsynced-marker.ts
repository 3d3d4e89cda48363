import { minOffset, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import { parseSegmentFileName, segmentFileName } from '../base/segment-files';
import { moveMarker } from './move-marker';
import type { PartitionLogOptions } from '../base/log-options';

/** The marker `<offset>.unsynced` (see the README). A log without `isCheckpointed` never has one. */
export class UnsyncedMarker {
  #offset: Offset | undefined;

  /** `names` are the files in the partition directory. */
  constructor(
    private readonly options: Pick<PartitionLogOptions, 'disk' | 'dir' | 'isCheckpointed'>,
    names: readonly string[],
  ) {
    // The names are sorted, so the lowest offset comes first. A directory that was copied over another may have several.
    const [first, ...others] = names.map(parseSegmentFileName).filter((file) => file?.kind === 'unsynced');
    this.#offset = first?.offset;
    for (const other of others) if (other !== undefined) options.disk.removeFile(this.#path(other.offset));
  }

  /** Undefined when there is no marker. */
  get offset(): Offset | undefined {
    return this.#offset;
  }

  /** Creates the marker at `at`, or moves it down there. Throws DiskError. */
  lowerTo(at: Offset): void {
    if (this.options.isCheckpointed === true) this.#moveTo(minOffset(at, this.#offset ?? at));
  }

  /** The checkpoint contains `recoveryPoint`, and the log is durable below it. A failure only makes the next recovery scan more. */
  checkpointed(recoveryPoint: Offset, { coversClosedSegments }: { readonly coversClosedSegments: boolean }): void {
    if (this.#offset === undefined) return;
    try {
      if (coversClosedSegments) this.#moveTo(undefined);
      else if (recoveryPoint > this.#offset) this.#moveTo(recoveryPoint);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
    }
  }

  #moveTo(to: Offset | undefined): void {
    const { disk } = this.options;
    const from = this.#offset;
    if (to === undefined) {
      if (from !== undefined) disk.removeFile(this.#path(from));
    } else if (from !== to)
      moveMarker(disk, { from: from === undefined ? undefined : this.#path(from), to: this.#path(to) });
    this.#offset = to;
  }

  #path(at: Offset): string {
    return `${this.options.dir}/${segmentFileName(at, 'unsynced')}`;
  }
}
