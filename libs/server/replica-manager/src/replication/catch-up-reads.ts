import type { LazyBytes } from '@milena/bytes';
import type { DeferredFetch } from '@milena/log-store';
import { success, type Offset, type Result } from '@milena/model';
import type { ReplicaFetchPartition } from '@milena/replication';
import type { Partition } from '../partition/partition';
import { retriableIfCorrupt } from '../partition/read-records';

/** Bytes that one follower may have in flight or waiting for a response, per log directory. */
const DIRECTORY_BYTES_MAX = 8 * 1024 * 1024;

interface CatchUpRead {
  readonly position: ReplicaFetchPartition;
  readonly directory: string;
  /** The size limit of the read while it is in flight, then the size of its result. */
  bytes: number;
  result?: Result<Buffer | LazyBytes>;
  isWanted: boolean;
}

/**
 * The reads for a follower that is behind the tail of a log. They run off the event loop while the follower's other
 * partitions are served, so a slow disk delays no acknowledgement of those.
 */
export class CatchUpReads {
  readonly #reads = new Map<Partition, CatchUpRead>();
  readonly #bytesByDirectory = new Map<string, number>();
  /** The fetch offset of the last response with records or an error. */
  readonly #sentFrom = new WeakMap<Partition, Offset>();

  /** `onRead` is called when a read has finished. */
  constructor(private readonly onRead: () => void) {}

  /** Returns the records at a position, or undefined if they have not been read. */
  resultAt(partition: Partition, position: ReplicaFetchPartition): Result<Buffer | LazyBytes> | undefined {
    const read = this.#reads.get(partition);
    if (read?.result === undefined) return undefined;
    const { fetchOffset, currentLeaderEpoch } = read.position;
    // A leader never truncates its log, so a result is valid as long as the leader epoch is the same.
    if (fetchOffset === position.fetchOffset && currentLeaderEpoch === position.currentLeaderEpoch) {
      read.isWanted = true;
      return read.result;
    }
    this.#drop(partition, read);
    return undefined;
  }

  /** Drops the result for a partition after a response has included it. */
  sent(partition: Partition, { fetchOffset }: ReplicaFetchPartition): void {
    this.#sentFrom.set(partition, fetchOffset);
    const read = this.#reads.get(partition);
    if (read?.result !== undefined) this.#drop(partition, read);
  }

  /** Whether the follower requests again what it was sent last. It may then have found a wrong CRC. */
  isRepeated(partition: Partition, { fetchOffset }: ReplicaFetchPartition): boolean {
    return this.#sentFrom.get(partition) === fetchOffset;
  }

  /** Drops the results that were not requested since the last call. */
  dropUnwanted(): void {
    for (const [partition, read] of this.#reads) {
      if (read.result !== undefined && !read.isWanted) this.#drop(partition, read);
      read.isWanted = false;
    }
  }

  /** Starts a read, unless the partition has one or its log directory is at the limit. */
  async start(
    partition: Partition,
    position: ReplicaFetchPartition,
    deferred: DeferredFetch,
    wantedBytes: number,
  ): Promise<void> {
    if (this.#reads.has(partition)) return;
    const { log } = partition;
    const directory = log.dir.slice(0, log.dir.lastIndexOf('/'));
    if ((this.#bytesByDirectory.get(directory) ?? 0) >= DIRECTORY_BYTES_MAX) return;
    const read: CatchUpRead = { position, directory, bytes: 0, isWanted: true };
    const maxBytes = Math.min(wantedBytes, DIRECTORY_BYTES_MAX, log.sizeInBytes);
    this.#reads.set(partition, read);
    this.#resize(read, maxBytes);
    const found = retriableIfCorrupt(await deferred.run({ maxBytes, minOneBatch: true }));
    read.result = found.ok ? success(found.value.records) : found;
    this.#resize(read, found.ok ? found.value.records.length : 0);
    read.isWanted = true;
    this.onRead();
  }

  #drop(partition: Partition, read: CatchUpRead): void {
    this.#reads.delete(partition);
    this.#resize(read, 0);
  }

  #resize(read: CatchUpRead, bytes: number): void {
    this.#bytesByDirectory.set(read.directory, (this.#bytesByDirectory.get(read.directory) ?? 0) + bytes - read.bytes);
    read.bytes = bytes;
  }
}
