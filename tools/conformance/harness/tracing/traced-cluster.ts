// What the tracing cases share: a cluster that exports to a real Jaeger, and assertions on its traces.
import { join } from 'node:path';
import type { StartCluster } from '../case-context.ts';
import { startCluster as startPlaintextCluster, type Cluster, type ClusterOptions } from '../cluster.ts';
import { until, withDetails } from '../process.ts';
import { startJaeger, type Jaeger } from './jaeger.ts';
import type { Span } from './jaeger-spans.ts';
import { screenshotTrace } from './screenshots.ts';
import { violatedRules } from './trace-rules.ts';

/** A cluster, and the Jaeger to which it exports. */
export interface TracedCluster {
  cluster: Cluster;
  jaeger: Jaeger;
}

/** Whether a trace meets each expectation, by its description. */
export type TraceExpectations = (spans: readonly Span[]) => Record<string, boolean>;

interface TraceSearch {
  role: string;
  operation?: string;
  tags?: Record<string, string>;
  withinMs?: number;
}

/** The roles of nodes in traces. The service of a node is its role and its id, such as `broker-3`. */
export const ROLES = ['controller', 'broker', 'gateway', 'shim', 'registry'];

/** The environment that makes a node export to `jaeger` without much delay. */
export const exportTo = (jaeger: Pick<Jaeger, 'endpoint' | 'protocol'>) => ({
  OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.endpoint,
  OTEL_EXPORTER_OTLP_PROTOCOL: jaeger.protocol,
  OTEL_BSP_SCHEDULE_DELAY: '200',
});

/** Runs `work({cluster, jaeger})` on a traced cluster. `options` are passed to `startCluster`. */
export async function withTracedCluster(
  { startCluster = startPlaintextCluster, ...options }: ClusterOptions & { startCluster?: StartCluster },
  work: (traced: TracedCluster) => Promise<void>,
) {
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
export function outline(spans: readonly Span[]) {
  const lines = (span: Span, indent: string): string[] => [
    `${(span.startMs - spans[0]!.startMs).toFixed(1).padStart(8)} ${span.durationMs.toFixed(1).padStart(8)} ms  ` +
      `${indent}${span.service}  ${span.operation}${span.tags.error ? ` [${span.tags['error.type']}]` : ''}`,
    ...spans.filter(({ parent }) => parent === span.id).flatMap((child) => lines(child, `${indent}  `)),
  ];
  const topLevel = spans.filter(({ parent }) => !spans.some(({ id }) => id === parent));
  return topLevel.flatMap((span) => lines(span, '')).join('\n');
}

/**
 * Searches Jaeger by role, operation and tags until one trace meets all expectations and the rules of trace-rules.ts,
 * and returns its spans.
 * `expectations(spans)` returns an object from descriptions to booleans. A failure shows the closest trace.
 * With TRACE_SCREENSHOTS=directory, saves a screenshot of the trace there.
 */
export async function expectTrace(
  jaeger: Jaeger,
  { role, operation, tags = {}, withinMs = 30_000 }: TraceSearch,
  expectations: TraceExpectations,
) {
  const unmet = (spans: readonly Span[]) => [
    ...Object.entries(expectations(spans)).flatMap(([what, isMet]) => (isMet ? [] : [`missing: ${what}`])),
    ...violatedRules(spans),
  ];
  let closest: Span[] | undefined;
  const spans = await until(`a complete trace of ${operation}`, withinMs, async () => {
    const traces = await jaeger.find(role, operation, tags);
    [closest] = traces.toSorted((left, right) => unmet(left).length - unmet(right).length);
    return closest !== undefined && unmet(closest).length === 0 ? closest : undefined;
  }).catch((error: Error) => {
    if (closest === undefined) throw error;
    throw withDetails(error, `${unmet(closest).join('\n')}\n${outline(closest)}`);
  });
  const directory = process.env.TRACE_SCREENSHOTS;
  const name = `${operation || role}-${spans[0]!.traceId.slice(0, 7)}`.replaceAll(/\W+/g, '-');
  if (directory) await screenshotTrace(jaeger, spans, join(directory, `${name}.png`));
  return spans;
}
