import type { DiskQueue } from '@milena/disk-queue';
import { minOffset, type Offset } from '@milena/model';
import type { DiskError } from '@milena/platform';

/** The appends of one log that are still in the queue of its log directory. */
export class UnwrittenAppends {
  /** Called when the kernel has got some of the appends. */
  onWritten: () => void = () => undefined;
  /** The log end offset before each append, and the sequence number of the append's last change. Oldest first. */
  #appends: { from: Offset; readonly sequence: number }[] = [];

  constructor(
    private readonly queue: DiskQueue,
    /** Called if the queue fails before it has written an append. */
    private readonly onFailed: (error: DiskError) => void,
  ) {}

  /** The offset from which the log is not written yet; undefined if all of it is. */
  get firstOffset(): Offset | undefined {
    return this.#appends[0]?.from;
  }

  /** Call when all changes of an append at the log end offset `from` are queued. */
  appended(from: Offset): void {
    const { queued: sequence, written } = this.queue;
    if (sequence === written || sequence === this.#appends.at(-1)?.sequence) return;
    if (this.#appends.push({ from, sequence }) === 1) this.queue.afterWritten(sequence, this.#advance);
  }

  /** Makes the log count as unwritten from offset `from` on, until the changes that are queued now are executed. */
  holdFrom(from: Offset): void {
    const [first] = this.#appends;
    if (first === undefined) this.appended(from);
    else this.#appends = [{ from: minOffset(from, first.from), sequence: this.queue.queued }];
  }

  /** Call when the log was truncated to `end`. */
  truncated(end: Offset): void {
    for (const append of this.#appends) append.from = minOffset(append.from, end);
  }

  readonly #advance = (): void => {
    const { written, failure } = this.queue;
    const count = this.#appends.findIndex(({ sequence }) => sequence > written);
    // In place: a new array for each batch would live until the next append, and so reach the old generation.
    if (count < 0) this.#appends.length = 0;
    else this.#appends.splice(0, count);
    const next = this.#appends[0];
    if (next !== undefined && failure !== undefined) return this.onFailed(failure);
    if (next !== undefined) this.queue.afterWritten(next.sequence, this.#advance);
    this.onWritten();
  };
}
