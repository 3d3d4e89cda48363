import { DiskError, type Disk, type DiskFile, type DiskSpace, type OpenOptions } from './disk';
import type { FilePool } from './file-pool';

/** Where the writer stores a file that it has opened, for later changes and for the reads and syncs of the event loop. */
export interface FileSlot {
  readonly path: string;
  file: DiskFile | undefined;
}

/** One call of a `Disk` or a `DiskFile` that a writer executes. Its kind is the name of the method. */
export type DiskChange =
  | { readonly kind: 'open'; readonly slot: FileSlot; readonly path: string; readonly options: OpenOptions }
  | DiskWrite
  // With `isSent`, sockets may still refer to the cached bytes after `size`, which must not change under them.
  | { readonly kind: 'truncate'; readonly slot: FileSlot; readonly size: number; readonly isSent?: boolean }
  | { readonly kind: 'close'; readonly slot: FileSlot }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string; readonly mayBeGone?: boolean }
  | { readonly kind: 'setModifiedMs'; readonly path: string; readonly wallMs: number }
  | { readonly kind: 'makeDirectory' | 'makeReadOnly' | 'removeFile' | 'removeDirectory'; readonly path: string };

/** The longest write from memory that is not the writer's own. A thread gets it through one buffer of this size. */
export const HELD_WRITE_BYTES_MAX = 4 * 1024 * 1024;

/** Writes `length` bytes from `start` in `buffer`, which is from `DiskWriter.allocate` or held by the queue, at the file's `position`. */
export interface DiskWrite {
  readonly kind: 'pwrite';
  readonly slot: FileSlot;
  readonly buffer: Buffer;
  readonly start: number;
  length: number;
  readonly position: number;
}

/** How far a writer has come with a batch of changes. */
export interface BatchOutcome {
  /** The number of leading changes that have succeeded. */
  readonly count: number;
  /** The error of the next change. The writer has not attempted the ones after it. */
  readonly error: DiskError | undefined;
}

/** What `DiskWriter.stat` returns. `size` is in bytes, and `modifiedMs` as in `Disk.modifiedMs`. */
export interface FileStatus {
  readonly isDirectory: boolean;
  readonly size: number;
  readonly modifiedMs: number;
}

/** How far a writer is behind its queue. */
export interface QueueProgress {
  /** The sequence number of the last change that was queued; 0 before the first. */
  readonly queued: number;
  /** The kernel has every change up to this sequence number, so that `kill -9` cannot lose it. */
  readonly written: number;
  /** The bytes of the writes that are not executed yet. */
  readonly queuedBytes: number;
  /** The `queuedBytes` from which writers must wait. The queue itself accepts every write. */
  readonly bytesMax: number;
  /**
   * Resolves when the changes that are queued now have been executed, or cannot be because the disk is full or has
   * failed. Returns undefined if there are none. Background work awaits it between its writes, which bounds the queue.
   */
  drained(): Promise<void> | undefined;
}

/** The disks of a `Platform`. */
export interface DiskPlatform {
  readonly disk: Disk;
  /** Returns a new writer for the directory tree at `root` on `disk`. */
  readonly diskWriter: (root: string, disk: Disk) => DiskWriter;
}

/** The executor of a `DiskQueue`, usually a thread, and the queries of that queue which `Disk` cannot serve. */
export interface DiskWriter {
  /** The disk that the writer changes. Its files serve the reads and syncs. */
  readonly target: Disk;
  /** The descriptors that the files opened `onDemand` share with those of the whole process. Undefined if there is no limit. */
  readonly pool: FilePool | undefined;
  /** Whether the event loop executes the changes. It then waits for the disk anyway, so the queue caches nothing for it. */
  readonly isSameThread: boolean;
  /** Lowers the buffer that the owner of the tree requests. */
  readonly bufferBytesMax?: number;
  /** For tests: returns the disk that the owner of the tree gets in place of the queue's `disk`. */
  readonly intercept: ((disk: Disk, queue: QueueProgress) => Disk) | undefined;
  /** For tests: called when the event loop is about to wait for a read of the file at `path`. */
  readonly onBlockingRead: ((path: string) => void) | undefined;
  /** Returns memory that the thread can read. It is never freed before `close`. */
  allocate(bytes: number): Buffer;
  /**
   * Calls `take` at the latest at the end of this turn of the event loop, executes its changes in order until one fails, and
   * calls `done`; with an error, never synchronously. Calls must not overlap.
   */
  execute(take: () => readonly DiskChange[], done: (outcome: BatchOutcome) => void): void;
  /**
   * Blocks the event loop until the thread is idle, and returns how many changes of the batch in flight it has executed.
   * Their slots are then filled. `done` still follows in a later turn.
   */
  waitUntilIdle(): number;
  /** Blocks the event loop, and so is only for the startup. Throws DiskError. */
  stat(path: string): FileStatus;
  /** `Disk.space`, off the event loop. */
  space(path: string): Promise<DiskSpace>;
  /** `Disk.list`, off the event loop. */
  list(dir: string): Promise<readonly string[]>;
  /** Ends the thread. No batch may be in flight. */
  close(): Promise<void>;
}

/** Executes a change on the calling thread. Throws DiskError. */
export function applyChange(disk: Disk, change: DiskChange): void {
  switch (change.kind) {
    case 'open':
      change.slot.file = disk.open(change.path, change.options);
      return;
    case 'pwrite':
      return fileOf(change).pwrite(change.buffer.subarray(change.start, change.start + change.length), change.position);
    case 'truncate':
      return fileOf(change).truncate(change.size);
    case 'close':
      return change.slot.file?.close();
    case 'rename':
      return disk.rename(change.path, change.to);
    case 'setModifiedMs':
      return disk.setModifiedMs(change.path, change.wallMs);
    case 'makeDirectory':
    case 'makeReadOnly':
    case 'removeFile':
    case 'removeDirectory':
      return disk[change.kind](change.path);
  }
}

function fileOf({ kind, slot }: { readonly kind: string; readonly slot: FileSlot }): DiskFile {
  if (slot.file === undefined) throw new DiskError('EBADF', slot.path, kind);
  return slot.file;
}
