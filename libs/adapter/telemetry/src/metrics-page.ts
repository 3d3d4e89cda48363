import type { Metric, Registry } from 'prom-client';
import type { MetricFamily } from './metric-family';
import type { MetricRegistry } from './metric-registry';

/** The response body of a scrape, with its content type. */
export interface MetricsPage {
  readonly contentType: string;
  readonly text: string;
}

/** Renders the metrics with the given names, ignoring unknown names. Without names, renders all metrics. */
export type RenderMetrics = (names?: readonly string[]) => Promise<MetricsPage>;

/** Sampling interval of the event loop delay. Each sample wakes the process. */
const EVENT_LOOP_PRECISION_MS = 20;

/**
 * Creates a function that renders a registry's metrics and the process metrics (`process_*`, `nodejs_*`) in the
 * Prometheus text format. prom-client is loaded, and starts to collect process metrics, at the first scrape.
 */
export function createMetricsPage(registry: MetricRegistry): RenderMetrics {
  let loading: Promise<Registry> | undefined;
  const registered = new Set<string>();

  async function load(): Promise<Registry> {
    const { collectDefaultMetrics, Registry: PrometheusRegistry } = await import('prom-client');
    const prometheus = new PrometheusRegistry();
    collectDefaultMetrics({ register: prometheus, eventLoopMonitoringPrecision: EVENT_LOOP_PRECISION_MS });
    return prometheus;
  }

  return async (names = []) => {
    const prometheus = await (loading ??= load());
    for (const family of registry.families) {
      if (registered.has(family.name)) continue;
      registered.add(family.name);
      prometheus.registerMetric(scrapedBy(family));
    }
    const { contentType } = prometheus;
    if (names.length === 0) return { contentType, text: await prometheus.metrics() };
    const known = [...new Set(names)].filter((name) => prometheus.getSingleMetric(name) !== undefined);
    const texts = await Promise.all(known.map((name) => prometheus.getSingleMetricAsString(name)));
    return { contentType, text: texts.map((text) => `${text}\n`).join('\n') };
  };
}

/** Adapts a metric family to prom-client's registry. prom-client's own metric types hash the labels on every update. */
function scrapedBy(family: MetricFamily): Metric {
  const { name, help, type } = family;
  return { name, help, type, get: () => Promise.resolve({ name, help, type, values: family.scrape() }) } as never;
}
