import { offset, ZERO_OFFSET, type Offset } from '@milena/model';
import { moveMarker } from './move-marker';
import type { PartitionLogOptions } from '../base/log-options';

/** The marker `<kind>-<offset>` (see the README), whose offset only increases. There is no file while it is 0. */
export class OffsetMarker {
  #offset = ZERO_OFFSET;

  /** `names` are the files in the partition directory. */
  constructor(
    private readonly options: Pick<PartitionLogOptions, 'disk' | 'dir'>,
    private readonly kind: 'purged' | 'gaps',
    names: readonly string[],
  ) {
    // A directory that was copied over another may have several markers.
    for (const name of names.filter((each) => each.startsWith(`${kind}-`))) {
      const at = Number(/^\w+-(\d{1,16})$/.exec(name)?.[1]);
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
    moveMarker(disk, { from: `${dir}/${this.kind}-${this.#offset}`, to: `${dir}/${this.kind}-${at}` });
    this.#offset = at;
  }
}
