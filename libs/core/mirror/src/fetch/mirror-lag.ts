const SAMPLES_MAX = 32;

/** The offsets by which a mirror partition is behind its source. */
export interface OffsetLag {
  /** As of the last contact with the source; undefined if an end offset is unknown. */
  readonly lastKnown: number | undefined;
  /** Whether the source is known to have no more records than at that contact. */
  readonly isCurrent: boolean;
}

/** Adds up the lag of partitions. It is undefined if one is unknown, and instead of a 0 that may be out of date. */
export function totalOffsetLag(partitions: readonly OffsetLag[]): number | undefined {
  let total = 0;
  for (const { lastKnown } of partitions) {
    if (lastKnown === undefined) return undefined;
    total += lastKnown;
  }
  return total > 0 || partitions.every(({ isCurrent }) => isCurrent) ? total : undefined;
}

/** The source's high watermark at a time. */
interface Sample {
  readonly endOffset: number;
  atMs: number;
}

/**
 * Measures the lag of a mirror partition in time, from the high watermarks that the source reports. It needs no record
 * timestamps, which producers choose. All times are on the monotonic clock.
 */
export class MirrorLag {
  /** The samples that the mirror has not reached, oldest first. */
  #pending: Sample[] = [];
  #caughtUpAtMs: number | undefined;

  /** Records the source's high watermark, and the mirror's at the same time. */
  observe(ends: { readonly source: number; readonly mirror: number }, nowMs: number): void {
    this.#reach(ends.mirror);
    const last = this.#pending.at(-1);
    if (ends.source <= ends.mirror) {
      this.#caughtUpAtMs = nowMs;
      this.#pending.length = 0;
    } else if (last?.endOffset === ends.source) last.atMs = nowMs;
    else {
      if (this.#pending.length === SAMPLES_MAX) this.#thin(nowMs);
      this.#pending.push({ endOffset: ends.source, atMs: nowMs });
    }
  }

  /** The last time at which the source is known to have had no more than `mirrorEnd`; undefined if there is none. */
  caughtUpAtMs(mirrorEnd: number): number | undefined {
    this.#reach(mirrorEnd);
    return this.#caughtUpAtMs;
  }

  #reach(mirrorEnd: number): void {
    for (let first = this.#pending[0]; first !== undefined && first.endOffset <= mirrorEnd; first = this.#pending[0]) {
      this.#caughtUpAtMs = first.atMs;
      this.#pending.shift();
    }
  }

  /** Spreads at most half of the samples over the backlog. That overstates the lag by a fraction, and never hides any. */
  #thin(nowMs: number): void {
    const gapMs = (nowMs - (this.#pending[0]?.atMs ?? nowMs)) / (SAMPLES_MAX / 2);
    let lastMs = -Infinity;
    this.#pending = this.#pending.filter(({ atMs }) => {
      if (atMs - lastMs <= gapMs) return false;
      lastMs = atMs;
      return true;
    });
  }
}
