import { invariant } from '@milena/model';
import { isAlike, isDone, type RecordRun } from './record-run';

/** Records of a partition from the first one that is not done with to the last one ever given out, without holes. */
export class RecordRuns {
  #runs: RecordRun[] = [];

  constructor(
    /** The first record that is not done with. */
    public startOffset: number,
  ) {}

  /** Behind the last record ever given out. */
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

  /** Adds records behind the last ones. */
  push(run: RecordRun): void {
    invariant(run.first === this.endOffset, 'records follow each other', { first: run.first, end: this.endOffset });
    const before = this.#runs.at(-1);
    if (before === undefined || !isAlike(before, run)) this.#runs.push(run);
    else this.#runs[this.#runs.length - 1] = { ...before, last: run.last };
  }

  /** What there is of a range, cut to it. */
  within(first: number, last: number): readonly RecordRun[] {
    const found: RecordRun[] = [];
    for (let index = this.#indexOf(first); index < this.#runs.length; index += 1) {
      const run = this.#runs[index];
      if (run === undefined || run.first > last) break;
      found.push({ ...run, first: Math.max(run.first, first), last: Math.min(run.last, last) });
    }
    return found;
  }

  /** Replaces what there is of a range. */
  change(first: number, last: number, change: (run: RecordRun) => RecordRun): void {
    const from = this.#indexOf(first);
    const changed = this.within(first, last).map(change);
    const [head, tail] = [changed[0], changed.at(-1)];
    if (head === undefined || tail === undefined) return;
    let to = from;
    while ((this.#runs[to]?.first ?? Infinity) <= last) to += 1;
    const [before, after] = [this.#runs[from], this.#runs[to - 1]];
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

  /** Forgets what is done with at the beginning. */
  trim(): void {
    const kept = this.#runs.findIndex((run) => !isDone(run));
    const done = kept < 0 ? this.#runs.length : kept;
    if (done === 0) return;
    this.startOffset = kept < 0 ? this.endOffset : (this.#runs[kept]?.first ?? this.startOffset);
    this.#runs.splice(0, done);
  }

  /** Forgets everything before an offset. */
  cut(before: number): void {
    if (before <= this.startOffset) return;
    this.#runs = before >= this.endOffset ? [] : [...this.within(before, this.endOffset)];
    this.startOffset = before;
  }

  /** Of the run that has the offset or, when there is none, of the next one. */
  #indexOf(offset: number): number {
    let [low, high] = [0, this.#runs.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#runs[middle]?.last ?? 0) < offset) low = middle + 1;
      else high = middle;
    }
    return low;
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
