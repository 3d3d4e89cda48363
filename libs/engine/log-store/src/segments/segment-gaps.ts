import { offset, type Offset } from '@milena/model';
import type { SegmentList } from './segment-list';
import type { PartitionLogOptions } from '../base/log-options';

/** The offsets between two adjacent segments. */
interface SegmentGap {
  /** The offset after the last batch of the first segment, or its base offset if it is empty. */
  readonly from: Offset;
  /** The base offset of the second segment. */
  readonly to: Offset;
}

/** The markers `skipped-<from>-<to>` (see the README). */
export class SegmentGaps {
  #gaps: readonly SegmentGap[];

  /** `names` are the files in the partition directory. */
  constructor(
    private readonly options: Pick<PartitionLogOptions, 'disk' | 'dir'>,
    names: readonly string[],
  ) {
    this.#gaps = names
      .map((name) => /^skipped-(\d{1,16})-(\d{1,16})$/.exec(name))
      .map((match) => ({ from: Number(match?.[1]), to: Number(match?.[2]) }))
      .filter(({ from, to }) => Number.isSafeInteger(from) && Number.isSafeInteger(to))
      .map(({ from, to }) => ({ from: offset(from), to: offset(to) }));
  }

  /** Whether exactly this gap is recorded. A batch inside a recorded gap shows that its marker is stale. */
  has({ from, to }: SegmentGap): boolean {
    return this.#gaps.some((gap) => gap.from === from && gap.to === to);
  }

  /** Records a gap, unless it is empty. Throws DiskError. */
  add(gap: SegmentGap): void {
    if (gap.from >= gap.to || this.has(gap)) return;
    this.options.disk.open(this.#path(gap), { create: true }).close();
    this.#gaps = [...this.#gaps, gap];
  }

  /**
   * Deletes the markers that are no longer between two of `segments`. Their offsets may be written again, and a marker would
   * then hide a lost write. Throws DiskError.
   */
  removeStale(segments: SegmentList): void {
    if (this.#gaps.length === 0) return;
    const bases = new Set(segments.all.slice(1).map(({ baseOffset }) => baseOffset));
    for (const gap of this.#gaps) if (!bases.has(gap.to)) this.options.disk.removeFile(this.#path(gap));
    this.#gaps = this.#gaps.filter(({ to }) => bases.has(to));
  }

  #path({ from, to }: SegmentGap): string {
    return `${this.options.dir}/skipped-${from}-${to}`;
  }
}
