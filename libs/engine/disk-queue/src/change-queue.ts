import type {
  Clock,
  DiskError,
  Logger,
  Timer,
  Timers,
  BatchOutcome,
  DiskChange,
  DiskWrite,
  DiskWriter,
  FileSlot,
} from '@milena/platform';
import type { DiskQueueListener } from './disk-queue';
import type { TreeNode } from './file-tree';
import { SetAsideChanges, type QueuedChange } from './set-aside-changes';

/** Delay before the changes that were set aside are attempted again. */
const RETRY_MS = 100;
const NO_LANES: readonly string[] = [];

export interface ChangeQueueOptions {
  readonly writer: DiskWriter;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Closes files, because the process has run out of descriptors. */
  readonly onOutOfDescriptors: () => void;
}

/** A sync or a read that waits until the earlier changes that `concerns` selects are executed. */
interface Barrier {
  readonly sequence: number;
  readonly concerns: (queued: QueuedChange) => boolean;
  readonly resolve: () => void;
  readonly reject: (error: DiskError) => void;
}

/** Passes changes to a writer in order, one batch at a time. `DiskQueue` describes the members that it shares. */
export class ChangeQueue {
  queued = 0;
  written = 0;
  queuedBytes = 0;
  /** The bytes of all writes that were ever queued. */
  totalBytes = 0;
  failure: DiskError | undefined;
  listener: DiskQueueListener | undefined;
  /** Why a file that should exist could not be opened. Only the users of that file get the error. */
  readonly openErrors = new WeakMap<FileSlot, DiskError>();
  #waiting: QueuedChange[] = [];
  #inFlight: readonly QueuedChange[] = [];
  #setAside: { readonly changes: SetAsideChanges; readonly cause: DiskError } | undefined;
  #retry: Timer | undefined;
  #isRetryDue = false;
  #isExecuting = false;
  #waiters: { readonly sequence: number; readonly run: () => void }[] = [];
  #barriers: Barrier[] = [];
  #onIdle: (() => void) | undefined;

  constructor(private readonly options: ChangeQueueOptions) {}

  get waitedMs(): number {
    const oldest = this.failure === undefined ? this.#oldest() : undefined;
    return oldest === undefined ? 0 : this.options.clock.monotonicMs() - oldest.atMs;
  }

  /** Returns the changes that the writer has not reported as executed, oldest first, without the first `skipped` in flight. */
  unfinished(skipped = 0): readonly QueuedChange[] {
    const running = [...this.#inFlight.slice(skipped), ...this.#waiting];
    if (this.#setAside === undefined) return running;
    return [...this.#setAside.changes.all, ...running].sort((left, right) => left.sequence - right.sequence);
  }

  add(change: DiskChange, node: TreeNode, lanes = NO_LANES): void {
    this.queued += 1;
    this.#waiting.push({ change, sequence: this.queued, atMs: this.options.clock.monotonicMs(), node, lanes });
    this.#execute();
  }

  /** Adds a write, or extends the last change if it continues that, which saves the writer a system call. */
  addWrite(write: DiskWrite, node: TreeNode): void {
    this.queuedBytes += write.length;
    this.totalBytes += write.length;
    const last = this.#waiting.at(-1);
    if (last?.sequence === this.queued && last.change.kind === 'pwrite' && continues(last.change, write))
      last.change.length += write.length;
    else this.add(write, node);
  }

  afterWritten(sequence: number, run: () => void): void {
    if (sequence > this.written && this.failure === undefined) this.#waiters.push({ sequence, run });
    else void Promise.resolve().then(run);
  }

  /**
   * Resolves when the changes queued so far are executed, except for set-aside ones that `concerns` does not select.
   * Rejects if the disk is too full for a selected one, or if the queue has failed.
   */
  barrier(concerns: Barrier['concerns'], sequence = this.queued): Promise<void> {
    return new Promise((resolve, reject) => {
      const barrier = { sequence, concerns, resolve, reject };
      if (!this.#settle(barrier)) this.#barriers.push(barrier);
    });
  }

  /** Drops all changes, except those that close files, and resolves when the writer is idle. */
  async end(error: DiskError): Promise<void> {
    this.#fail(error);
    this.#execute();
    this.#notify();
    if (this.#isExecuting) await new Promise<void>((run) => (this.#onIdle = run));
  }

  #oldest(): QueuedChange | undefined {
    const running = this.#inFlight[0] ?? this.#waiting[0];
    const aside = this.#setAside?.changes.all[0];
    return aside !== undefined && aside.sequence < (running?.sequence ?? Infinity) ? aside : running;
  }

  #execute(): void {
    if (this.#isExecuting || (this.#waiting.length === 0 && !this.#isRetryDue)) return;
    this.#isExecuting = true;
    this.options.writer.execute(this.#take, this.#executed);
  }

  readonly #take = (): readonly DiskChange[] => {
    if (this.#isRetryDue) this.#resumeSetAside();
    const aside = this.#setAside?.changes;
    const isRunnable = (queued: QueuedChange): boolean => {
      if (this.failure !== undefined) return queued.change.kind === 'close';
      const isHeldBack = aside?.holdsBack(queued) === true;
      if (isHeldBack) aside.add(queued);
      return !isHeldBack;
    };
    const isUsual = aside === undefined && this.failure === undefined;
    this.#inFlight = isUsual ? this.#waiting : this.#waiting.filter(isRunnable);
    this.#waiting = [];
    return this.#inFlight.map(({ change }) => change);
  };

  /** Returns the set-aside changes to the queue. A write to a removed file is dropped, so that its space is not needed. */
  #resumeSetAside(): void {
    const resumed = this.unfinished();
    this.#waiting = resumed.filter(({ change, node }) => change.kind !== 'pwrite' || !node.isRemoved);
    this.queuedBytes = bytesOf(this.#waiting);
    this.#setAside = undefined;
    this.#isRetryDue = false;
  }

  readonly #executed = ({ count, error }: BatchOutcome): void => {
    const batch = this.#inFlight;
    const failed = batch[count];
    this.#inFlight = [];
    this.queuedBytes -= bytesOf(failed === undefined ? batch : batch.slice(0, count));
    if (failed !== undefined && error !== undefined) {
      this.#waiting = [...batch.slice(count + 1), ...this.#waiting];
      this.#failed(failed, error);
    }
    if (this.failure === undefined) this.written = (this.#oldest()?.sequence ?? this.queued + 1) - 1;
    this.#isExecuting = false;
    this.#execute();
    this.#notify();
    if (!this.#isExecuting) this.#onIdle?.();
  };

  #failed(queued: QueuedChange, error: DiskError): void {
    const { change } = queued;
    if (this.failure !== undefined) return;
    if (change.kind === 'rename' && change.mayBeGone === true && error.code === 'ENOENT') return;
    if (change.kind === 'close' || change.kind === 'removeDirectory') {
      const { path, code } = error;
      this.options.logger.warn('failed to release a file or directory; continuing', { call: change.kind, path, code });
    } else if (error.isOutOfSpace || error.isOutOfDescriptors) this.#putAside(queued, error);
    else if (change.kind === 'open' && change.options.create !== true) this.openErrors.set(change.slot, error);
    else {
      const cause = ('slot' in change ? this.openErrors.get(change.slot) : undefined) ?? error;
      this.#fail(cause);
      this.listener?.onFailed(cause);
    }
  }

  #putAside(queued: QueuedChange, cause: DiskError): void {
    // The changes that were set aside while this batch was taken may be newer than the one that has failed.
    const changes = new SetAsideChanges();
    const before = this.#setAside?.changes.all ?? [];
    for (const each of [...before, queued].sort((left, right) => left.sequence - right.sequence)) changes.add(each);
    this.#setAside = { changes, cause: this.#setAside?.cause ?? cause };
    this.#retry ??= this.options.timers.after(RETRY_MS, () => {
      this.#retry = undefined;
      this.#isRetryDue = true;
      this.#execute();
    });
    if (cause.isOutOfSpace) this.listener?.onOutOfSpace(cause);
    else this.options.onOutOfDescriptors();
  }

  #fail(error: DiskError): void {
    this.failure ??= error;
    this.#retry?.cancel();
    this.#isRetryDue = this.#setAside !== undefined;
  }

  #notify(): void {
    if (this.#barriers.length > 0) this.#barriers = this.#barriers.filter((barrier) => !this.#settle(barrier));
    const reached = this.failure === undefined ? this.written : Infinity;
    const due = this.#waiters.filter(({ sequence }) => sequence <= reached);
    if (due.length === 0) return;
    this.#waiters =
      due.length === this.#waiters.length ? [] : this.#waiters.filter(({ sequence }) => sequence > reached);
    const runAll = (): void => due.forEach(({ run }) => run());
    if (this.listener === undefined) runAll();
    else this.listener.together(runAll);
  }

  /** Resolves or rejects a barrier if it is due, and returns whether it was. */
  #settle({ sequence, concerns, resolve, reject }: Barrier): boolean {
    const isEarlier = (queued: QueuedChange | undefined): boolean => (queued?.sequence ?? Infinity) <= sequence;
    if (sequence > this.written) {
      if (this.failure !== undefined) return (reject(this.failure), true);
      if (isEarlier(this.#inFlight[0]) || isEarlier(this.#waiting[0])) return false;
      const aside = this.#setAside;
      if (aside?.changes.all.some((queued) => isEarlier(queued) && concerns(queued)) === true) {
        if (aside.cause.isOutOfSpace) reject(aside.cause);
        return aside.cause.isOutOfSpace;
      }
    }
    resolve();
    return true;
  }
}

function continues(first: DiskWrite, next: DiskWrite): boolean {
  const isAdjacent = first.start + first.length === next.start && first.position + first.length === next.position;
  return isAdjacent && first.slot === next.slot && first.buffer === next.buffer;
}

function bytesOf(changes: readonly QueuedChange[]): number {
  let bytes = 0;
  for (const { change } of changes) if (change.kind === 'pwrite') bytes += change.length;
  return bytes;
}
