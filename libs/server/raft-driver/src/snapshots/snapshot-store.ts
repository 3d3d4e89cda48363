import type { DiskQueue } from '@milena/disk-queue';
import { awaitSteps, readBytes, unlessStale, type ReadSteps } from '@milena/log-store';
import { invariant, type Offset, type OffsetAndEpoch } from '@milena/model';
import { TimeSlicer, type Clock, type Disk, type DiskFile, type Timers } from '@milena/platform';
import type { QuorumRecovery } from '@milena/raft';
import { type BatchView, decodeRecords } from '@milena/record-batch';
import type { MetadataSnapshot } from '../metadata-log';
import { isSameSnapshot, parseSnapshotFileName, partialSnapshotFileName, snapshotFileName } from './snapshot-name';
import { readSnapshotHead, SnapshotReader, type SnapshotHead } from './snapshot-reader';
import { SnapshotWriter } from './snapshot-writer';

/** Pause between two time slices of writing a snapshot, to leave the CPU to more urgent work. Milliseconds. */
const PAUSE_MS = 4;
/** Interval at which a paused snapshot checks whether it may resume. Milliseconds. */
const RECHECK_MS = 50;
/** The share of the write buffer from which a snapshot waits for the disk. The rest is for the log. */
const BUFFER_SHARE = 1 / 4;

/** A snapshot that is open for delivery to a listener. */
export interface OpenSnapshot extends Pick<SnapshotReader, 'readAhead' | 'close'> {
  readonly id: OffsetAndEpoch;
  /** Both this method and `batches` throw UnusableSnapshot. */
  load(): MetadataSnapshot;
}

/** Callbacks that abort or pause a snapshot while it is being written. */
export interface SnapshotThrottle {
  /** Returns false to abort the snapshot. */
  shouldContinue(): boolean;
  /** Returns true to pause the snapshot for more urgent work. */
  shouldWait(): boolean;
}

export interface SnapshotStoreOptions {
  readonly disk: Disk;
  readonly queue: DiskQueue;
  readonly clock: Clock;
  readonly timers: Timers;
  /** The metadata log's directory. */
  readonly dir: string;
}

interface Receiving {
  readonly id: OffsetAndEpoch;
  readonly path: string;
  readonly file: DiskFile;
  position: number;
}

/**
 * The snapshots in the metadata log's directory, excluding the bootstrap checkpoint 0-0. A snapshot exists only once it
 * has its final name: it is written under a temporary name, synced and renamed, and then the directory is synced.
 */
export class SnapshotStore {
  #ids: OffsetAndEpoch[];
  #receiving: Receiving | undefined;
  #loaded: { readonly id: OffsetAndEpoch; readonly head: SnapshotHead } | undefined;

  /** Lists the snapshots in the directory, and deletes partial files and files marked as deleted. */
  constructor(private readonly options: SnapshotStoreOptions) {
    const { disk, dir } = options;
    const found = disk.list(dir).map((name) => ({ name, parsed: parseSnapshotFileName(name) }));
    for (const { name, parsed } of found) {
      if (parsed !== undefined && parsed.kind !== 'complete') disk.removeFile(`${dir}/${name}`);
    }
    this.#ids = found
      .flatMap(({ parsed }) => (parsed?.kind === 'complete' && parsed.id.offset > 0 ? [parsed.id] : []))
      .sort((left, right) => left.offset - right.offset || left.epoch - right.epoch);
  }

  /** The ids of the complete snapshots, oldest first. */
  get ids(): readonly OffsetAndEpoch[] {
    return this.#ids;
  }

  get latest(): OffsetAndEpoch | undefined {
    return this.#ids.at(-1);
  }

  get oldest(): OffsetAndEpoch | undefined {
    return this.#ids[0];
  }

  /** The quorum recoveries of the latest snapshot, as of the last call of `loadLatestHead`. */
  get recoveries(): readonly QuorumRecovery[] {
    return this.#loaded?.head.recoveries ?? [];
  }

  /** Reads the head of the latest snapshot, which must have been verified. The head then outlasts its corruption. */
  async loadLatestHead(): Promise<void> {
    const id = this.latest;
    const head = id && (await this.readHead(id));
    this.#loaded = id && head && { id, head };
  }

  /** Returns the head that `loadLatestHead` has read for the snapshot `id`. */
  loadedHead(id: OffsetAndEpoch): SnapshotHead {
    const loaded = this.#loaded;
    invariant(loaded !== undefined && isSameSnapshot(loaded.id, id), 'the head of the snapshot must be loaded', { id });
    return loaded.head;
  }

  pathOf(id: OffsetAndEpoch): string {
    return `${this.options.dir}/${snapshotFileName(id)}`;
  }

  has(id: OffsetAndEpoch): boolean {
    return this.#ids.some((each) => isSameSnapshot(each, id));
  }

  /** Returns the snapshot's size in bytes; undefined if it does not exist. */
  size(id: OffsetAndEpoch): number | undefined {
    if (!this.has(id)) return undefined;
    const file = this.#openFile(id);
    try {
      return file.size();
    } finally {
      file.close();
    }
  }

  /** Reads a chunk of a snapshot; undefined if the snapshot is deleted first. */
  read(id: OffsetAndEpoch, position: number, maxBytes: number): ReadSteps<Buffer | undefined> {
    return unlessStale(() => !this.has(id), this.#readChunk(id, position, maxBytes));
  }

  *#readChunk(id: OffsetAndEpoch, position: number, maxBytes: number): ReadSteps<Buffer> {
    const file = this.#openFile(id);
    try {
      return yield* readBytes(file, position, Math.min(maxBytes, Math.max(0, file.size() - position)));
    } finally {
      file.close();
    }
  }

  /** Reads the snapshot's first batch; undefined if the snapshot is deleted first. Rejects with UnusableSnapshot. */
  readHead(id: OffsetAndEpoch): Promise<SnapshotHead | undefined> {
    return awaitSteps(unlessStale(() => !this.has(id), readSnapshotHead(this.options.disk, this.pathOf(id), id)));
  }

  /** Opens the snapshot for delivery to a listener. The caller closes it. */
  open(id: OffsetAndEpoch): OpenSnapshot {
    const reader = new SnapshotReader(this.options.disk, this.pathOf(id), id.epoch);
    return {
      id,
      readAhead: () => reader.readAhead(),
      load: () => ({ id, timestamp: reader.head().timestamp, batches: () => recordValues(reader.batches()) }),
      close: () => reader.close(),
    };
  }

  /** Verifies the entire snapshot, yielding to the event loop periodically. Rejects with UnusableSnapshot. */
  check(id: OffsetAndEpoch): Promise<void> {
    return this.#checkFile(id, this.pathOf(id));
  }

  /** Starts receiving a snapshot from the leader, discarding any partly received one. */
  begin(id: OffsetAndEpoch): void {
    this.abandon();
    const { disk, dir } = this.options;
    const path = `${dir}/${partialSnapshotFileName(id, 'received')}`;
    const file = disk.open(path, { create: true });
    file.truncate(0);
    this.#receiving = { id, path, file, position: 0 };
  }

  append(bytes: Uint8Array): void {
    const receiving = this.#receiving;
    invariant(receiving !== undefined, 'a snapshot must be started before bytes are appended to it');
    receiving.file.pwrite(bytes, receiving.position);
    receiving.position += bytes.length;
  }

  abandon(): void {
    if (this.#receiving === undefined) return;
    this.#receiving.file.close();
    this.options.disk.removeFile(this.#receiving.path);
    this.#receiving = undefined;
  }

  /**
   * Verifies the received snapshot and durably renames it. If it is corrupt, deletes it and rejects with
   * UnusableSnapshot.
   */
  async install(id: OffsetAndEpoch): Promise<void> {
    const receiving = this.#receiving;
    invariant(
      receiving !== undefined && isSameSnapshot(receiving.id, id),
      'the snapshot to install must be the one that was received',
      { id },
    );
    try {
      await this.#checkFile(id, receiving.path);
      await receiving.file.fdatasync();
    } catch (error) {
      this.abandon();
      throw error;
    }
    receiving.file.close();
    this.#receiving = undefined;
    await this.#adopt(id, receiving.path);
  }

  /**
   * Writes a snapshot from lazily generated record values, using at most a third of the event loop's time. Resolves to
   * true when the file is durable under its temporary name; call `adopt` next. Resolves to false if `shouldContinue` returned
   * false. In that case, and on rejection, the file is deleted.
   */
  async make(
    snapshot: { readonly id: OffsetAndEpoch; readonly head: SnapshotHead; readonly records: Iterable<Uint8Array> },
    { shouldContinue, shouldWait }: SnapshotThrottle,
  ): Promise<boolean> {
    const { disk, queue, clock } = this.options;
    const { id, head } = snapshot;
    const path = this.#pathOfMade(id);
    const slicer = new TimeSlicer(this.options);
    const writer = new SnapshotWriter({ disk, path, id, now: clock.wallMs() });
    let isComplete = false;
    try {
      writer.begin(head);
      for (const record of snapshot.records) {
        writer.append(record);
        if (writer.isSyncDue || queue.queuedBytes >= queue.bytesMax * BUFFER_SHARE) await writer.sync();
        if (slicer.isDue()) {
          await slicer.pause(PAUSE_MS);
          while (shouldWait() && shouldContinue()) await slicer.pause(RECHECK_MS);
        }
        if (!shouldContinue()) return false;
      }
      await writer.finish();
      isComplete = shouldContinue();
      return isComplete;
    } finally {
      writer.close();
      if (!isComplete && queue.failure === undefined) disk.removeFile(path);
    }
  }

  /** Durably gives a snapshot that `make` wrote its final name. */
  adopt(id: OffsetAndEpoch): Promise<void> {
    return this.#adopt(id, this.#pathOfMade(id));
  }

  removeWhere(isRemoved: (id: OffsetAndEpoch) => boolean): void {
    for (const id of this.#ids.filter(isRemoved)) this.options.disk.removeFile(this.pathOf(id));
    this.#ids = this.#ids.filter((id) => !isRemoved(id));
  }

  /** Removes the snapshots that end before `start`. */
  removeBefore(start: Offset): void {
    this.removeWhere(({ offset }) => offset < start);
  }

  #pathOfMade(id: OffsetAndEpoch): string {
    return `${this.options.dir}/${partialSnapshotFileName(id, 'made')}`;
  }

  async #adopt(id: OffsetAndEpoch, path: string): Promise<void> {
    const { disk, dir } = this.options;
    disk.makeReadOnly(path);
    disk.rename(path, this.pathOf(id));
    await disk.fsyncDirectory(dir);
    this.#ids = [...this.#ids.filter((each) => !isSameSnapshot(each, id)), id];
    this.#ids.sort((left, right) => left.offset - right.offset || left.epoch - right.epoch);
  }

  async #checkFile(id: OffsetAndEpoch, path: string): Promise<void> {
    const slicer = new TimeSlicer(this.options);
    const reader = new SnapshotReader(this.options.disk, path, id.epoch);
    try {
      const batches = reader.batches();
      do {
        if (slicer.isDue()) await slicer.pause();
        await awaitSteps(reader.readAhead());
      } while (batches.next().done !== true);
    } finally {
      reader.close();
    }
  }

  #openFile(id: OffsetAndEpoch): DiskFile {
    return this.options.disk.open(this.pathOf(id), { readOnly: true });
  }
}

/** Yields the record values of the data batches. Control batches are skipped, as in the log. */
function* recordValues(batches: Iterable<BatchView>): Generator<{ readonly records: readonly Buffer[] }> {
  for (const { header, bytes } of batches) {
    if (!header.isControl) yield { records: decodeRecords(bytes).map(({ value }) => value ?? Buffer.alloc(0)) };
  }
}
