// Runs Jaeger with in-memory storage on free loopback ports, and queries its HTTP API.
import { jaeger, jaegerUi, unmet } from '../prerequisites.ts';
import { expect, until } from '../process.ts';
import { reservePort } from '../properties.ts';
import { startJaegerProcess, type JaegerOptions } from './jaeger-process.ts';

/** The tags of a span, or the fields of one of its events. */
export type SpanTags = Record<string, string | number | boolean>;

/** A span of a trace. */
export interface Span {
  id: string;
  parent: string | undefined;
  traceId: string;
  /** The node, such as `broker-3`. */
  service: string;
  role: string;
  /** The id of the node. */
  instance: SpanTags[string] | undefined;
  operation: string;
  startMs: number;
  durationMs: number;
  tags: SpanTags;
  events: SpanTags[];
}

interface KeyValue {
  key: string;
  value: SpanTags[string];
}

/** A trace as Jaeger's HTTP API returns it. Times are in microseconds. */
export interface JaegerTrace {
  traceID: string;
  spans: {
    spanID: string;
    traceID: string;
    references: { refType: string; spanID: string }[];
    operationName: string;
    processID: string;
    startTime: number;
    duration: number;
    tags: KeyValue[];
    logs: { fields: KeyValue[] }[];
  }[];
  processes: Record<string, { serviceName: string; tags: KeyValue[] }>;
}

/** A running Jaeger. */
export type Jaeger = Awaited<ReturnType<typeof launchJaeger>>;

/** Starts Jaeger. `endpoint` is what OTEL_EXPORTER_OTLP_ENDPOINT takes. It serves the UI if TRACE_SCREENSHOTS is set. */
export async function startJaeger() {
  if (!process.env.TRACE_SCREENSHOTS) return launchJaeger({ binary: jaeger() });
  const problem = await unmet(['jaegerUi']);
  expect(problem === undefined, `TRACE_SCREENSHOTS needs Jaeger's UI: ${problem}`);
  return launchJaeger({ binary: jaeger(), staticFiles: jaegerUi() });
}

/** Starts Jaeger with the options of `startJaegerProcess`, and resolves when it responds. */
export async function launchJaeger(options: JaegerOptions & { uiPort?: number | undefined }) {
  const uiPort = options.uiPort ?? (await reservePort());
  const url = `http://127.0.0.1:${uiPort}`;
  const { child, otlp, protocol, kill } = await startJaegerProcess({ ...options, uiPort });
  let stderr = '';
  child.stderr?.on('data', (chunk: Buffer) => (stderr = (stderr + chunk).slice(-4_000)));

  async function get<Item>(path: string): Promise<Item[]> {
    const response = await fetch(`${url}${path}`, { signal: AbortSignal.timeout(10_000) });
    if (response.status === 404) return [];
    if (!response.ok) throw new Error(`Jaeger responded to ${path} with ${response.status}: ${await response.text()}`);
    const { data }: { data: Item[] | null } = JSON.parse(await response.text());
    return data ?? [];
  }

  await until('Jaeger to start', 20_000, async () => {
    if (child.exitCode !== null) throw new Error(`Jaeger ended with ${child.exitCode}:\n${stderr}`);
    return get('/api/services').then(
      () => true,
      () => undefined,
    );
  }).catch((error: Error) => {
    kill();
    throw error;
  });

  /** Calls `query` for the service of each node that has this role, and returns all results in one list. */
  async function ofRole<Item>(role: string, query: (service: string) => Promise<Item[]>) {
    const nodes = (await get<string>('/api/services')).filter((service) => roleOf(service) === role);
    return (await Promise.all(nodes.map(query))).flat();
  }

  return {
    /** The base URL of the UI. */
    url,
    endpoint: `http://${otlp}`,
    protocol,
    /** Returns the spans of a trace, or an empty list. */
    trace: async (id: string) => spansOf((await get<JaegerTrace>(`/api/traces/${id}`))[0]),
    /**
     * Searches each node of a role as Jaeger's UI does, and returns each trace as spans. `role` is `controller`,
     * `broker`, `gateway`, `shim` or `registry`. An empty `operation` matches all.
     */
    async find(role: string, operation = '', tags: Record<string, string> = {}) {
      const search = { operation, tags: JSON.stringify(tags), lookback: '1h', limit: '200' };
      const traces = await ofRole(role, (service) =>
        get<JaegerTrace>(`/api/traces?${new URLSearchParams({ service, ...search })}`),
      );
      return [...new Map(traces.map((trace) => [trace.traceID, trace])).values()].map(spansOf);
    },
    /** The distinct operations of the nodes that have this role. */
    operations: async (role: string) => [
      ...new Set(await ofRole(role, (service) => get<string>(`/api/services/${service}/operations`))),
    ],
    /** The arrows of the System Architecture graph, as `{parent, child, callCount}`. */
    dependencies: () =>
      get<{ parent: string; child: string; callCount: number }>(
        `/api/dependencies?endTs=${Date.now()}&lookback=3600000`,
      ),
    kill,
  };
}

/** The role in a service name: `broker` for `broker-3`. */
const roleOf = (service: string) => service.replace(/-\d+$/, '');
const byKey = (pairs: readonly KeyValue[]) => Object.fromEntries(pairs.map(({ key, value }) => [key, value]));

/** The spans of a trace, in start order. */
function spansOf(trace: JaegerTrace | undefined): Span[] {
  if (trace === undefined) return [];
  const inOrder = trace.spans.toSorted((left, right) => left.startTime - right.startTime);
  return inOrder.map(({ spanID, traceID, references, operationName, processID, ...span }) => {
    const { serviceName, tags } = trace.processes[processID]!;
    return {
      id: spanID,
      parent: references.find(({ refType }) => refType === 'CHILD_OF')?.spanID,
      traceId: traceID,
      service: serviceName,
      role: roleOf(serviceName),
      instance: tags.find(({ key }) => key === 'service.instance.id')?.value,
      operation: operationName,
      startMs: span.startTime / 1000,
      durationMs: span.duration / 1000,
      tags: byKey(span.tags),
      events: span.logs.map(({ fields }) => byKey(fields)),
    };
  });
}

/** Whether `span` is `ancestor` or was caused by it. */
export function descendsFrom(spans: readonly Span[], span: Span, ancestor: Span | undefined) {
  for (let each: Span | undefined = span; each !== undefined; each = spans.find(({ id }) => id === each!.parent))
    if (each === ancestor) return true;
  return false;
}
