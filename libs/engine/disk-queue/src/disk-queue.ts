import type { Disk, DiskError, PageCache, QueueProgress } from '@milena/platform';

/**
 * The changes of one directory tree that its `Disk` has accepted and the kernel does not have yet (decision 96).
 *
 * A `DiskWriter` executes them in order. A change that runs out of space is set aside and retried, while the deletions
 * that free space go on. Any other error is final: the queue drops its changes, and later ones throw `failure`.
 */
export interface DiskQueue extends QueueProgress {
  /** For how many milliseconds the oldest change has waited; 0 if there is none. */
  readonly waitedMs: number;
  /** How often the event loop has waited for the disk since `start`, because `pread` found its bytes nowhere in memory. */
  readonly blockingReads: number;
  readonly failure: DiskError | undefined;
  /** Ends the startup, during which every change is executed at once, and throws its own error. */
  start(): void;
  listen(listener: DiskQueueListener): void;
  /** Calls `onSynced` after each later sync of a file or directory that succeeds, in place of an earlier callback. */
  watchSyncs(onSynced: () => void): void;
  /** Calls `run` once `written` has reached `sequence`, or the queue has failed or closed. Never calls it synchronously. */
  afterWritten(sequence: number, run: () => void): void;
  /**
   * Runs `remove` once the changes of all earlier calls are executed, and resolves when its own are. Unlinking a large file
   * takes long, and appends then wait for only one of them. Skips `remove` if the queue has failed or closed.
   */
  removeInTurn(remove: () => void): Promise<void>;
  /** Lists a directory as it is on disk, with what other processes have changed since the startup. Rejects with DiskError. */
  listOnDisk(dir: string): Promise<readonly string[]>;
  /** Executes the queued changes, drops those for which the disk has no space, and ends the writer thread. */
  close(): Promise<void>;
}

/** The callbacks of a `DiskQueue`. They never run inside a call of its disk. */
export interface DiskQueueListener {
  /** A change has run out of space. Also called for each retry that fails. */
  onOutOfSpace(error: DiskError): void;
  /** `failure` was set. */
  onFailed(error: DiskError): void;
  /** Runs the `afterWritten` callbacks that one batch of changes has made due. */
  together(work: () => void): void;
}

/** A directory tree whose changes go through a queue. */
export interface QueuedDisk {
  /**
   * The only way in which this process may change the tree. Its queries reflect the queued changes at once, but nothing
   * that another process changes later. `fdatasync` and `fsyncDirectory` cover the queued changes, and reject with an error
   * that `isOutOfSpace` while one of those is set aside.
   */
  readonly disk: Disk;
  readonly queue: DiskQueue;
}

export interface DiskQueueOptions {
  /** An existing directory that the caller has locked. Only its files and those of its subdirectories may be used. */
  readonly root: string;
  /** The memory for queued writes, which afterwards serves as the cache of the newest bytes. */
  readonly bufferBytes: number;
  /** With it, the files of the tree have a `pageCache()`. */
  readonly pageCache: PageCache | undefined;
}
