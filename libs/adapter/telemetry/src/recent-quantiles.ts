import type { Distribution, MetricLabels } from '@milena/platform';
import type { RecordedSeries, ScrapedValue } from './metric-family';

/** The percentiles that Kafka's histograms show over JMX. */
const QUANTILES = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999'] as const;
/** Bucket bounds are powers of sqrt(2), starting at 2^-10 ms: about 1 us to 12 days, with an error of at most 20 %. */
const STEPS_PER_DOUBLING = 2;
const SMALLEST_LOG2 = -10;
const BUCKETS = 82;
/** Length of a window. A recorded value counts for at least one window and at most two. */
const WINDOW_MS = 150_000;

/**
 * Quantiles of the durations, in milliseconds, of the last few minutes. Values are counted in exponential buckets, in
 * two alternating windows. The windows rotate during a scrape, so recording needs no clock. Without scrapes, the
 * quantiles cover everything since the start.
 */
export class RecentQuantiles implements Distribution, RecordedSeries {
  #current = new Float64Array(BUCKETS);
  #previous = new Float64Array(BUCKETS);
  #count = 0;
  #sum = 0;
  #rotatedAtMs: number;

  constructor(private readonly nowMs: () => number) {
    this.#rotatedAtMs = nowMs();
  }

  record(value: number): void {
    const bucket = bucketOf(value);
    this.#current[bucket] = (this.#current[bucket] ?? 0) + 1;
    this.#count += 1;
    this.#sum += value;
  }

  scrape(name: string, labels: MetricLabels): readonly ScrapedValue[] {
    const counts = this.#current.map((count, bucket) => count + (this.#previous[bucket] ?? 0));
    this.#rotateWindows();
    const total = counts.reduce((sum, count) => sum + count, 0);
    const quantiles = QUANTILES.map((quantile) => ({
      labels: { ...labels, quantile },
      value: total === 0 ? 0 : valueAt(counts, Number(quantile) * total),
    }));
    return [
      ...quantiles,
      { metricName: `${name}_sum`, labels, value: this.#sum },
      { metricName: `${name}_count`, labels, value: this.#count },
    ];
  }

  #rotateWindows(): void {
    if (this.nowMs() - this.#rotatedAtMs < WINDOW_MS) return;
    this.#rotatedAtMs = this.nowMs();
    [this.#previous, this.#current] = [this.#current, this.#previous.fill(0)];
  }
}

function bucketOf(value: number): number {
  if (!(value > 2 ** SMALLEST_LOG2)) return 0;
  const step = Math.ceil((Math.log2(value) - SMALLEST_LOG2) * STEPS_PER_DOUBLING);
  return step < BUCKETS ? step : BUCKETS - 1;
}

/** Returns the geometric midpoint of the bucket that contains the value with this rank. */
function valueAt(counts: Float64Array, rank: number): number {
  let seen = 0;
  let bucket = 0;
  for (; bucket < BUCKETS - 1; bucket++) {
    seen += counts[bucket] ?? 0;
    if (seen >= rank) break;
  }
  const exponent = SMALLEST_LOG2 + (bucket - 0.5) / STEPS_PER_DOUBLING;
  return Number((2 ** exponent).toPrecision(4));
}
