import { setImmediate } from 'node:timers/promises';
import type { Registry } from '@prometheus-io/client';
import type { MetricFamily } from './metric-family';
import type { MetricRegistry } from './metric-registry';

/** The response body of a scrape, with its content type. */
export interface MetricsPage {
  readonly contentType: string;
  /** The text of each metric. The response body has an empty line between them. */
  readonly families: readonly string[];
}

/** Renders the metrics with the given names, ignoring unknown names. Without names, renders all metrics. */
export type RenderMetrics = (names?: readonly string[]) => Promise<MetricsPage>;

/** Sampling interval of the event loop delay. Each sample wakes the process. */
const EVENT_LOOP_PRECISION_MS = 20;
/** These would wake the process ten times a second. The client cannot disable them, so they get the longest interval. */
const UNSAMPLED_METRICS = ['nodejs_eventloop_utilization_summary', 'nodejs_eventloop_utilization_histogram'];
const TIMER_MS_MAX = 2 ** 31 - 1;

/** Samples that are rendered in one turn of the event loop: about 10 ms of work. */
const SLICE_SAMPLES = 2_000;
/**
 * Small metrics share a turn of the event loop for this much CPU time. With one turn for each, the page of a busy broker
 * would take so many seconds that its supervisor leaves it out. Elapsed time would end a slice whenever the process is
 * preempted, so the page would need the most turns when they are longest.
 */
const SLICE_CPU_MS = 10;

function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

/**
 * Creates a function that renders a registry's metrics and the process metrics (`process_*`, `nodejs_*`) in the
 * Prometheus text format. The Prometheus client is loaded, and starts to collect process metrics, at the first scrape.
 * A broker has several samples per partition, so a large page is rendered in slices, between which requests are served.
 */
export function createMetricsPage(registry: MetricRegistry): RenderMetrics {
  let loading: Promise<Registry> | undefined;

  async function loadProcessMetrics(): Promise<Registry> {
    const { collectDefaultMetrics, Registry: PrometheusRegistry } = await import('@prometheus-io/client');
    const prometheus = new PrometheusRegistry();
    collectDefaultMetrics({
      register: prometheus,
      eventLoopMonitoringPrecision: EVENT_LOOP_PRECISION_MS,
      eventLoopUtilizationTimeout: TIMER_MS_MAX,
    });
    for (const name of UNSAMPLED_METRICS) prometheus.removeSingleMetric(name);
    return prometheus;
  }

  return async (names = []) => {
    const ofProcess = await (loading ??= loadProcessMetrics());
    const wanted = new Set(names);
    const isWanted = ({ name }: { readonly name: string }): boolean => wanted.size === 0 || wanted.has(name);
    await registry.refresh((name) => isWanted({ name }));
    const texts: string[] = [];
    for (const { name } of ofProcess.getMetricsAsArray().filter(isWanted))
      texts.push(await ofProcess.getSingleMetricAsString(name));
    let sliceEndsCpuMs = 0;
    for (const family of [...registry.families].filter(isWanted)) {
      // Reading one metric may visit every partition, even if it has few samples.
      if (threadCpuMs() >= sliceEndsCpuMs) {
        await setImmediate();
        sliceEndsCpuMs = threadCpuMs() + SLICE_CPU_MS;
      }
      texts.push(await familyText(family));
    }
    return { contentType: ofProcess.contentType, families: texts.map((text) => `${text}\n`) };
  };
}

/** Renders the samples that a family has now. */
async function familyText(family: MetricFamily): Promise<string> {
  const { Registry: PrometheusRegistry } = await import('@prometheus-io/client');
  const { name, help, type } = family;
  const samples = family.scrape();
  const slices: string[] = [];
  for (let from = 0; from === 0 || from < samples.length; from += SLICE_SAMPLES) {
    if (samples.length > SLICE_SAMPLES) await setImmediate();
    const values = samples.slice(from, from + SLICE_SAMPLES);
    const renderer = new PrometheusRegistry();
    // The client's own metric types hash the labels on every update, so it gets only the samples.
    renderer.registerMetric({ name, help, type, get: () => Promise.resolve({ name, help, type, values }) } as never);
    const text = await renderer.getSingleMetricAsString(name);
    slices.push(from === 0 ? text : text.replace(/^# HELP .*\n# TYPE .*\n/, ''));
  }
  return slices.join('\n');
}
