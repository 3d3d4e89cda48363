import { NO_EPOCH, offset } from '@milena/model';
import type { BatchHeader } from '@milena/record-batch';
import { LeaderEpochCache, type EpochEntry } from '@milena/replication';
import { moveMarker } from './move-marker';
import { OWN_MARKER_SUFFIX } from './segment-markers';
import type { PartitionLogOptions } from '../base/log-options';

/** As many as fit into a file name of 255 bytes. */
const ENTRIES_MAX = 8;
const NAME = /^epochs((?:-\d{1,10}@\d{1,16})+)\./;

/**
 * The marker `epochs-…` (see the README). No CRC covers a leader epoch, and leader-epoch-checkpoint has it only after a flush.
 * The marker has the epoch of every acknowledged batch unless the power has failed since, and of every flushed batch.
 */
export class EpochMarker {
  /** The epochs that the marker had when the log was opened. */
  readonly found: LeaderEpochCache;
  #name: string | undefined;
  #latest: EpochEntry | undefined;

  /** `names` are the files in the partition directory. */
  constructor(
    private readonly options: Pick<PartitionLogOptions, 'disk' | 'dir'>,
    names: readonly string[],
  ) {
    const markers = names.filter((name) => NAME.test(name));
    // A directory that was copied over another may have several markers, and nothing shows which is the right one.
    if (markers.length === 1) this.#name = markers[0];
    else for (const name of markers) options.disk.removeFile(`${options.dir}/${name}`);
    const entries = [...(this.#name ?? '').matchAll(/(\d+)@(\d+)/g)]
      .map(([, epoch, start]) => ({ epoch: Number(epoch), start: Number(start) }))
      .filter(({ start }) => Number.isSafeInteger(start));
    this.found = new LeaderEpochCache(entries.map(({ epoch, start }) => ({ epoch, startOffset: offset(start) })));
  }

  /** Whether the leader epoch of a batch differs in exactly one bit from the one that was `found` for its offset. */
  isOneBitOff({ baseOffset, partitionLeaderEpoch }: BatchHeader): boolean {
    const expected = this.found.epochAt(baseOffset);
    const flipped = expected ^ partitionLeaderEpoch;
    return expected !== NO_EPOCH && flipped !== 0 && (flipped & (flipped - 1)) === 0;
  }

  /** Stores the newest of `epochs` after an append. Returns whether that changed the directory. Throws DiskError. */
  update({ entries }: LeaderEpochCache): boolean {
    if (entries.at(-1) === this.#latest) return false;
    const { disk, dir } = this.options;
    const starts = entries.slice(-ENTRIES_MAX).map(({ epoch, startOffset }) => `-${epoch}@${startOffset}`);
    const name = `epochs${starts.join('')}${OWN_MARKER_SUFFIX}`;
    const former = this.#name;
    if (name !== former && starts.length > 0) {
      moveMarker(disk, { from: former === undefined ? undefined : `${dir}/${former}`, to: `${dir}/${name}` });
      this.#name = name;
    }
    this.#latest = entries.at(-1);
    return this.#name !== former;
  }
}
