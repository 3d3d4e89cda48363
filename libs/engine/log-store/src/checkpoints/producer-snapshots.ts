import { MalformedInput } from '@milena/bytes';
import { ZERO_OFFSET, type Offset } from '@milena/model';
import { DiskError, type Disk, type Logger } from '@milena/platform';
import type { ProducerEntry, ProducerState } from '@milena/replication';
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot';
import { readBytes, type ReadSteps } from '../base/read-steps';
import { parseSegmentFileName, segmentFileName } from '../base/segment-files';
import { writeFile } from './small-file';

/** The producer state loaded from a snapshot. It covers all records below `offset`. */
interface LoadedProducers {
  readonly offset: Offset;
  readonly entries: readonly ProducerEntry[];
}

/**
 * The producer snapshot files in a partition directory. They are not fsynced, because their CRC detects incomplete
 * writes. The exception is the one at the local start of a tiered log (`LogFlusher.snapshotNeeded`).
 */
export class ProducerSnapshots {
  constructor(
    private readonly disk: Disk,
    public dir: string,
    private readonly logger: Logger,
  ) {}

  /** Returns the offsets of all producer snapshots, in ascending order. */
  offsets(): readonly Offset[] {
    const offsets: Offset[] = [];
    for (const name of this.disk.list(this.dir)) {
      const file = parseSegmentFileName(name);
      if (file?.kind === 'snapshot') offsets.push(file.offset);
    }
    return offsets.sort((left, right) => left - right);
  }

  /** Writes a snapshot of the producer state that covers all records below `at`. */
  write(at: Offset, state: ProducerState): void {
    // A new file: a former one may have been deleted by another process, or have its content again after a power failure.
    this.remove(at);
    writeFile(this.disk, this.#path(at), encodeProducerSnapshot(state.entries()));
  }

  /**
   * Loads the newest valid snapshot between `start` and `latest`, deleting corrupt ones. Returns an empty state at
   * `start` if there is none.
   */
  *loadNewest(start: Offset = ZERO_OFFSET, latest?: Offset): ReadSteps<LoadedProducers> {
    for (const at of this.offsets().toReversed()) {
      if (at < start) break;
      // Retention may have deleted it during an earlier read.
      if ((latest !== undefined && at > latest) || !this.disk.exists(this.#path(at))) continue;
      try {
        return { offset: at, entries: yield* this.#read(at) };
      } catch (error) {
        const isDeleted = error instanceof DiskError && error.code === 'ENOENT';
        if (!(isDeleted || error instanceof MalformedInput)) throw error;
        this.logger.warn(
          'deleted unreadable producer snapshot; rebuilding producer state from an older snapshot or the log',
          { directory: this.dir, offset: at },
        );
        this.remove(at);
      }
    }
    return { offset: start, entries: [] };
  }

  /** Deletes the snapshots whose offset satisfies `isStale`. */
  removeWhere(isStale: (at: Offset) => boolean): void {
    for (const at of this.offsets()) if (isStale(at)) this.remove(at);
  }

  /** Deletes the snapshot at `at`, if there is one. */
  remove(at: Offset): void {
    this.disk.removeFile(this.#path(at));
  }

  *#read(at: Offset): ReadSteps<readonly ProducerEntry[]> {
    const file = this.disk.open(this.#path(at), { readOnly: true });
    try {
      return decodeProducerSnapshot(yield* readBytes(file, 0, file.size()));
    } finally {
      file.close();
    }
  }

  #path(at: Offset): string {
    return `${this.dir}/${segmentFileName(at, 'snapshot')}`;
  }
}
