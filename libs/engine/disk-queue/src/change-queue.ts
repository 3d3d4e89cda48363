import { countLeading, invariant } from '@milena/model';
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
import type { Chunk } from './write-buffer';

/** Delay before the changes that were set aside are attempted again. */
const RETRY_MS = 100;
const NO_LANES: readonly string[] = [];
const REMOVALS: readonly DiskChange['kind'][] = ['removeFile', 'removeDirectory', 'rename'];

export interface ChangeQueueOptions {
  readonly writer: DiskWriter;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Closes files, because the process has run out of descriptors. */
  readonly onOutOfDescriptors: () => void;
}

/** A sync or a read that waits until the earlier changes that concern it are executed. */
interface Barrier {
  readonly sequence: number;
  /** Returns the sequence number of the first set-aside change that concerns it. */
  readonly concerns: (aside: SetAsideChanges) => number | undefined;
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
  /** The nodes of `#inFlight`, once `isExecuting` has needed them. */
  #executing: { readonly batch: readonly QueuedChange[]; readonly nodes: ReadonlySet<TreeNode> } | undefined;
  #setAside: { readonly changes: SetAsideChanges; readonly cause: DiskError } | undefined;
  #retry: Timer | undefined;
  #isRetryDue = false;
  /** Whether a file may have lost its name since the set-aside changes were last sorted out. */
  #hasRemoved = false;
  /** Whether the batch in flight is the first set-aside change. */
  #isProbing = false;
  #isExecuting = false;
  /** In the order of their sequence numbers. */
  readonly #waiters: { readonly sequence: number; readonly run: () => void }[] = [];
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

  /** Whether the writer has a change of `node` that it has not reported yet. */
  isExecuting(node: TreeNode): boolean {
    const batch = this.#inFlight;
    if (batch.length === 0) return false;
    if (this.#executing?.batch !== batch) this.#executing = { batch, nodes: new Set(batch.map((each) => each.node)) };
    return this.#executing.nodes.has(node);
  }

  add(change: DiskChange, node: TreeNode, lanes = NO_LANES): void {
    const queued = this.#push(change, node, lanes, undefined);
    if (change.kind === 'truncate') node.unwritten.add(queued, change.size, Infinity);
    if (REMOVALS.includes(change.kind)) this.#hasRemoved = true;
    this.#execute();
  }

  /** Adds a write, or extends the last change if it continues that, which saves the writer a system call. */
  addWrite(write: DiskWrite, node: TreeNode, chunk: Chunk): void {
    this.queuedBytes += write.length;
    this.totalBytes += write.length;
    chunk.unwrittenBytes += write.length;
    this.#hasRemoved ||= node.isRemoved;
    let last = this.#waiting.at(-1);
    if (last?.sequence === this.queued && last.change.kind === 'pwrite' && continues(last.change, write))
      last.change.length += write.length;
    else last = this.#push(write, node, NO_LANES, chunk);
    node.unwritten.add(last, write.position, write.position + write.length);
    this.#execute();
  }

  afterWritten(sequence: number, run: () => void): void {
    invariant(sequence <= this.queued, 'only a queued change can be awaited', { sequence, queued: this.queued });
    if (sequence <= this.written || this.failure !== undefined) return void Promise.resolve().then(run);
    const index = countLeading(this.#waiters, (other) => other.sequence <= sequence);
    this.#waiters.splice(index, 0, { sequence, run });
  }

  /**
   * Resolves when the changes queued so far are executed, except for set-aside ones that do not concern the caller.
   * Rejects if the disk is too full for one that does, or if the queue has failed.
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

  #push(change: DiskChange, node: TreeNode, lanes: readonly string[], chunk: Chunk | undefined): QueuedChange {
    this.queued += 1;
    const atMs = this.options.clock.monotonicMs();
    const queued = { change, sequence: this.queued, atMs, node, lanes, chunk, isFinished: false };
    this.#waiting.push(queued);
    return queued;
  }

  /** Releases a change that was executed, or that is no longer needed. */
  #finish(queued: QueuedChange): void {
    const { change, node, chunk } = queued;
    invariant(!queued.isFinished, 'a change must be executed only once');
    queued.isFinished = true;
    if (change.kind === 'pwrite' && chunk !== undefined) {
      this.queuedBytes -= change.length;
      chunk.unwrittenBytes -= change.length;
      chunk.release?.();
    }
    node.unwritten.finished(queued);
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
    if (this.#isRetryDue && (this.#hasRemoved || this.failure !== undefined)) this.#resumeSetAside();
    // While the first change still fails, the others need not be looked at.
    const probe = this.#isRetryDue ? this.#setAside?.changes.all.shift() : undefined;
    this.#isRetryDue = false;
    this.#isProbing = probe !== undefined;
    this.#inFlight = probe === undefined ? this.#takeRunnable() : [probe];
    return this.#inFlight.map(({ change }) => change);
  };

  #takeRunnable(): readonly QueuedChange[] {
    const aside = this.#setAside?.changes;
    const isRunnable = (queued: QueuedChange): boolean => {
      if (this.failure !== undefined) return queued.change.kind === 'close';
      const isHeldBack = aside?.holdsBack(queued) === true;
      if (isHeldBack) aside.add(queued);
      return !isHeldBack;
    };
    const waiting = this.#waiting;
    this.#waiting = [];
    return aside === undefined && this.failure === undefined ? waiting : waiting.filter(isRunnable);
  }

  /** Returns the set-aside changes to the queue. The writes of a removed file are dropped, because they would need space. */
  #resumeSetAside(): void {
    const resumed = [...(this.#setAside?.changes.all ?? []), ...this.#waiting];
    for (const queued of resumed) if (queued.node.isRemoved && queued.change.kind === 'pwrite') this.#finish(queued);
    this.#waiting = resumed
      .filter(({ isFinished }) => !isFinished)
      .sort((left, right) => left.sequence - right.sequence);
    this.#setAside = undefined;
    this.#hasRemoved = false;
  }

  readonly #executed = ({ count, error }: BatchOutcome): void => {
    const batch = this.#inFlight;
    const failed = batch[count];
    invariant(
      error === undefined ? count === batch.length : failed !== undefined,
      'a writer must execute its whole batch, or report the error of a change',
    );
    this.#inFlight = [];
    for (const queued of batch.slice(0, count)) this.#finish(queued);
    if (failed !== undefined && error !== undefined) {
      this.#waiting = [...batch.slice(count + 1), ...this.#waiting];
      this.#failed(failed, error);
    }
    if (this.#isProbing && this.#setAside?.changes.all[0] !== batch[0]) this.#resumeSetAside();
    if (this.failure === undefined) this.#advance();
    this.#isExecuting = false;
    this.#execute();
    this.#notify();
    if (!this.#isExecuting) this.#onIdle?.();
  };

  #advance(): void {
    const { queued, queuedBytes, written: before } = this;
    const written = (this.#oldest()?.sequence ?? queued + 1) - 1;
    invariant(before <= written && written <= queued, 'written must neither fall nor exceed queued');
    invariant(written < queued ? queuedBytes >= 0 : queuedBytes === 0, 'queuedBytes must count the unwritten bytes');
    this.written = written;
  }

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
    const { changes = new SetAsideChanges(), cause: before = cause } = this.#setAside ?? {};
    changes.add(queued);
    this.#setAside = { changes, cause: this.#isProbing ? cause : before };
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
    const count = countLeading(this.#waiters, ({ sequence }) => sequence <= reached);
    if (count === 0) return;
    const due = this.#waiters.splice(0, count);
    invariant(
      due.every(({ sequence }) => sequence <= reached),
      'nothing must be acknowledged beyond written',
    );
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
      if (aside !== undefined && (concerns(aside.changes) ?? Infinity) <= sequence) {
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
