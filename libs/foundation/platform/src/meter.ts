/** The labels of one metric series. */
export type MetricLabels = Readonly<Record<string, string>>;

/** The labels and current value of one metric series at a scrape. */
export interface MetricSample {
  readonly labels: MetricLabels;
  readonly value: number;
}

/** Called at each scrape. Returns the value of a single unlabelled series, or one sample per labelled series. */
export type ReadMetric = () => number | readonly MetricSample[];

/**
 * A monotonically increasing metric. `add` does not allocate; on a hot path, cache the counter instead of looking it up
 * again.
 */
export interface Counter {
  add(amount: number): void;
}

/**
 * A histogram or quantile metric. `record` does not allocate; on a hot path, cache the object instead of looking it up
 * again.
 */
export interface Distribution {
  record(value: number): void;
}

/**
 * Creates metrics, with Prometheus names and labels as Kafka dashboards expect them. The same name and labels always
 * return the same series. A metric that is read at scrape time may be registered several times under one name, with
 * different labels. Each metric has a limited number of series, and further ones are not recorded.
 */
export interface Meter {
  counter(name: string, help: string, labels?: MetricLabels): Counter;
  /** A histogram of durations in seconds. */
  histogram(name: string, help: string, labels?: MetricLabels): Distribution;
  /** A summary of durations in milliseconds, exported as quantiles over the last few minutes, as Kafka does. */
  quantiles(name: string, help: string, labels?: MetricLabels): Distribution;
  /** Registers a gauge, whose value is read at each scrape. */
  gauge(name: string, help: string, read: ReadMetric): void;
  /** Registers a counter whose value is maintained elsewhere and read at each scrape. */
  total(name: string, help: string, read: ReadMetric): void;
  /** Makes a scrape of any of these metrics first wait for `refresh`, which must limit its own duration. */
  beforeScrape(names: readonly string[], refresh: () => Promise<void>): void;
}

const noCounter: Counter = { add() {} };
const noDistribution: Distribution = { record() {} };

/** A meter that records nothing. */
export const noMeter: Meter = {
  counter: () => noCounter,
  histogram: () => noDistribution,
  quantiles: () => noDistribution,
  gauge() {},
  total() {},
  beforeScrape() {},
};
