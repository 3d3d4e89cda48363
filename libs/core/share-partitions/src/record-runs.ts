import { countLeading, invariant } from '@milena/model';
import { isAlike, isDone, type RecordRun } from './record-run';

/**
 * The in-flight records of a share partition: contiguous runs from the start offset (SPSO) to the end offset (SPEO).
 */
export class RecordRuns {
  #runs: RecordRun[] = [];

  constructor(
    /** The first offset that is neither acknowledged nor archived. */
    public startOffset: number,
  ) {}

  /** The offset after the last record ever acquired. */
  get endOffset(): number {
    const last = this.#runs.at(-1);
    return last === undefined ? this.startOffset : last.last + 1;
  }

  get length(): number {
    return this.#runs.length;
  }

  [Symbol.iterator](): Iterator<RecordRun> {
    return this.#runs.values();
  }

  /** Appends a run, which must start at the end offset. */
  push(run: RecordRun): void {
    invariant(run.first === this.endOffset, 'a new run starts at the end offset', {
      first: run.first,
      end: this.endOffset,
    });
    const before = this.#runs.at(-1);
    if (before === undefined || !isAlike(before, run)) this.#runs.push(run);
    else this.#runs[this.#runs.length - 1] = { ...before, last: run.last };
  }

  /** Returns the runs that overlap a range, clipped to it. */
  within(first: number, last: number): readonly RecordRun[] {
    const found: RecordRun[] = [];
    for (let index = this.#indexOf(first); index < this.#runs.length; index += 1) {
      const run = this.#runs[index];
      if (run === undefined || run.first > last) break;
      found.push({ ...run, first: Math.max(run.first, first), last: Math.min(run.last, last) });
    }
    return found;
  }

  /** Applies `change` to the runs within a range, splitting and merging runs as needed. */
  change(first: number, last: number, change: (run: RecordRun) => RecordRun): void {
    const from = this.#indexOf(first);
    const changed = this.within(first, last).map(change);
    const head = changed[0];
    const tail = changed.at(-1);
    if (head === undefined || tail === undefined) return;
    let to = from;
    while ((this.#runs[to]?.first ?? Infinity) <= last) to += 1;
    const before = this.#runs[from];
    const after = this.#runs[to - 1];
    if (before !== undefined && before.first < head.first) changed.unshift({ ...before, last: head.first - 1 });
    if (after !== undefined && after.last > tail.last) changed.push({ ...after, first: tail.last + 1 });
    const isAfterAnother = from > 0;
    const around = this.#runs.slice(isAfterAnother ? from - 1 : from, from);
    const next = this.#runs.slice(to, to + 1);
    this.#runs.splice(
      from - around.length,
      around.length + to - from + next.length,
      ...merged([...around, ...changed, ...next]),
    );
  }

  /** Advances the start offset past leading acknowledged and archived records. */
  trim(): void {
    const firstRetained = this.#runs.findIndex((run) => !isDone(run));
    const done = firstRetained < 0 ? this.#runs.length : firstRetained;
    if (done === 0) return;
    this.startOffset = firstRetained < 0 ? this.endOffset : (this.#runs[firstRetained]?.first ?? this.startOffset);
    this.#runs.splice(0, done);
  }

  /** Drops all records before an offset. */
  cut(before: number): void {
    if (before <= this.startOffset) return;
    this.#runs = before >= this.endOffset ? [] : [...this.within(before, this.endOffset)];
    this.startOffset = before;
  }

  /** Returns the index of the run that contains the offset or, if none does, of the next run. */
  #indexOf(offset: number): number {
    return countLeading(this.#runs, ({ last }) => last < offset);
  }
}

function merged(runs: readonly RecordRun[]): readonly RecordRun[] {
  const result: RecordRun[] = [];
  for (const run of runs) {
    const before = result.at(-1);
    if (before !== undefined && isAlike(before, run)) result[result.length - 1] = { ...before, last: run.last };
    else result.push(run);
  }
  return result;
}
