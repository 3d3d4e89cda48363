import type { MetricLabels, MetricSample, ReadMetric } from '@milena/platform';

export type MetricType = 'counter' | 'gauge' | 'histogram' | 'summary';

/** One line of a scrape: a sample of one series. */
export interface ScrapedValue extends MetricSample {
  /** The sample's name if it differs from the family's, as with the suffixes `_count`, `_sum` and `_bucket`. */
  readonly metricName?: string;
}

/** A series that accumulates values between scrapes, as opposed to one that is read by a callback. */
export interface RecordedSeries {
  /** Returns the current samples. */
  scrape(name: string, labels: MetricLabels): readonly ScrapedValue[];
}

/** Maximum number of series per metric. Further series are not exported. */
const SERIES_MAX = 50_000;

/** All series that have the same metric name. */
export class MetricFamily {
  readonly #recorded = new Map<string, { readonly labels: MetricLabels; readonly series: RecordedSeries }>();
  readonly #callbacks: ReadMetric[] = [];

  constructor(
    readonly name: string,
    readonly help: string,
    readonly type: MetricType,
  ) {}

  /**
   * Returns the series with these labels, created by `create` on first use. Series above the limit are not exported.
   */
  series<Series extends RecordedSeries>(labels: MetricLabels, create: () => Series): Series {
    const key = keyOf(labels);
    const found = this.#recorded.get(key);
    if (found !== undefined) return found.series as Series;
    const series = create();
    if (this.#recorded.size < SERIES_MAX) this.#recorded.set(key, { labels, series });
    return series;
  }

  /** Registers `read` to be called at each scrape. */
  addCallback(read: ReadMetric): void {
    this.#callbacks.push(read);
  }

  /** Returns the samples of all series. If two callbacks return the same labels, the one registered last wins. */
  scrape(): readonly ScrapedValue[] {
    const retained = [...this.#recorded.values()].flatMap(({ labels, series }) => series.scrape(this.name, labels));
    if (this.#callbacks.length === 0) return retained;
    const requested = new Map<string, ScrapedValue>();
    for (const read of this.#callbacks) {
      const response = read();
      const samples = typeof response === 'number' ? [{ labels: {}, value: response }] : response;
      for (const sample of samples) if (requested.size < SERIES_MAX) requested.set(keyOf(sample.labels), sample);
    }
    return [...retained, ...requested.values()];
  }
}

function keyOf(labels: MetricLabels): string {
  let key = '';
  for (const name in labels) key += `${name}\0${labels[name]}\0`;
  return key;
}
