// What the tracing cases share: a cluster that exports to a real Jaeger, and assertions on its traces.
import { join } from 'node:path';
import { startCluster as startPlaintextCluster } from '../cluster.mjs';
import { until, withDetails } from '../process.mjs';
import { startJaeger } from './jaeger.mjs';
import { screenshotTrace } from './screenshots.mjs';

/** The `service.name` of each role. */
export const SERVICES = {
  controller: 'milena-controller-quorum',
  broker: 'milena-broker',
  gateway: 'milena-admin-gateway',
  shim: 'milena-zookeeper-shim',
};

/** The environment that makes a node export to `jaeger` without much delay. */
export const exportTo = (jaeger) => ({ OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.endpoint, OTEL_BSP_SCHEDULE_DELAY: '200' });

/** Runs `work({cluster, jaeger})` on a traced cluster. `options` are passed to `startCluster`. */
export async function withTracedCluster({ startCluster = startPlaintextCluster, ...options }, work) {
  const jaeger = await startJaeger();
  let cluster;
  try {
    cluster = await startCluster({ ...options, env: { ...exportTo(jaeger), ...options.env } });
    await work({ cluster, jaeger });
  } finally {
    await cluster?.stop();
    jaeger.kill();
  }
}

/** Renders a trace as text: one line per span with its start and duration, and children below their parent. */
export function outline(spans) {
  const lines = (span, indent) => [
    `${(span.startMs - spans[0].startMs).toFixed(1).padStart(8)} ${span.durationMs.toFixed(1).padStart(8)} ms  ` +
      `${indent}${span.operation}  (${span.service} ${span.instance})${span.tags.error ? ` ${span.tags['error.type']}` : ''}`,
    ...spans.filter(({ parent }) => parent === span.id).flatMap((child) => lines(child, `${indent}  `)),
  ];
  const topLevel = spans.filter(({ parent }) => !spans.some(({ id }) => id === parent));
  return topLevel.flatMap((span) => lines(span, '')).join('\n');
}

/**
 * Searches Jaeger by service, operation and tags until one trace meets all expectations, and returns its spans.
 * `expectations(spans)` returns an object from descriptions to booleans. A failure shows the closest trace.
 * With TRACE_SCREENSHOTS=directory, saves a screenshot of the trace there.
 */
export async function expectTrace(jaeger, { service, operation, tags = {}, withinMs = 30_000 }, expectations) {
  const unmet = (spans) => Object.entries(expectations(spans)).flatMap(([what, isMet]) => (isMet ? [] : [what]));
  let closest;
  const spans = await until(`a complete trace of ${operation}`, withinMs, async () => {
    const traces = await jaeger.find(service, operation, tags);
    [closest] = traces.toSorted((left, right) => unmet(left).length - unmet(right).length);
    return closest !== undefined && unmet(closest).length === 0 ? closest : undefined;
  }).catch((error) => {
    if (closest === undefined) throw error;
    throw withDetails(error, `missing: ${unmet(closest).join('; ')}\n${outline(closest)}`);
  });
  const directory = process.env.TRACE_SCREENSHOTS;
  const name = `${operation || service}-${spans[0].traceId.slice(0, 7)}`.replaceAll(/\W+/g, '-');
  if (directory) await screenshotTrace(jaeger, spans, join(directory, `${name}.png`));
  return spans;
}
