/** 30 minutes at one sample every 5 s. */
const SAMPLES_MAX = 360;
/** A line is interrupted where samples are further apart, e.g. because the tab was hidden. */
const GAP_MS = 30_000;

/** The value of each line of a chart at one time, by the line's name. Null means unknown. */
export type Sample = Readonly<Record<string, number | null>>;

/** The data of a `TimeChart`. Each series has one value per time. */
export interface Samples {
  readonly timesMs: readonly number[];
  readonly series: Readonly<Record<string, readonly (number | null)[]>>;
}

/** Appends a sample, and drops the oldest ones beyond the limit. The result has exactly the lines of `sample`. */
export function appendSample({ timesMs, series }: Samples, timeMs: number, sample: Sample): Samples {
  const lastMs = timesMs.at(-1) ?? timeMs;
  const gap = timeMs - lastMs > GAP_MS ? [lastMs + 1] : [];
  const lines = new Map(Object.entries(series));
  return {
    timesMs: [...timesMs, ...gap, timeMs].slice(-SAMPLES_MAX),
    series: Object.fromEntries(
      Object.entries(sample).map(([name, value]) => [
        name,
        [...(lines.get(name) ?? timesMs.map(() => null)), ...gap.map(() => null), value].slice(-SAMPLES_MAX),
      ]),
    ),
  };
}
