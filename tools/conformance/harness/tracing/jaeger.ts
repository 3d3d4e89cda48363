// Runs Jaeger with in-memory storage on free loopback ports, and queries its HTTP API.
import { jaeger, jaegerUi, unmet } from '../prerequisites.ts';
import { expect, until } from '../process.ts';
import { reservePort } from '../properties.ts';
import { findJaegerApi, getJson } from './jaeger-api.ts';
import { startJaegerProcess, type JaegerOptions } from './jaeger-process.ts';
import { roleOf, type Span } from './jaeger-spans.ts';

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

  const api = await until('Jaeger to start', 20_000, async () => {
    if (child.exitCode !== null) throw new Error(`Jaeger ended with ${child.exitCode}:\n${stderr}`);
    return findJaegerApi(url).catch(() => undefined);
  }).catch((error: Error) => {
    kill();
    throw error;
  });

  /** Calls `query` for the service of each node that has this role, and returns all results in one list. */
  async function ofRole<Item>(role: string, query: (service: string) => Promise<Item[]>) {
    const nodes = (await api.services()).filter((service) => roleOf(service) === role);
    return (await Promise.all(nodes.map(query))).flat();
  }

  return {
    /** The base URL of the UI. */
    url,
    endpoint: `http://${otlp}`,
    protocol,
    /** Returns the spans of a trace, or an empty list. */
    trace: (id: string) => api.trace(id),
    /**
     * Searches each node of a role as Jaeger's UI does, and returns each trace as spans. `role` is `controller`,
     * `broker`, `gateway`, `shim` or `registry`. An empty `operation` matches all.
     */
    async find(role: string, operation = '', tags: Record<string, string> = {}) {
      const traces = await ofRole(role, (service) => api.search({ service, operation, tags }));
      return [...new Map(traces.map((spans) => [spans[0]?.traceId, spans])).values()];
    },
    /** The distinct operations of the nodes that have this role. */
    operations: async (role: string) => [...new Set(await ofRole(role, (service) => api.operations(service)))],
    /** The arrows of the System Architecture graph, as `{parent, child, callCount}`. */
    async dependencies() {
      type Arrows = { data: { parent: string; child: string; callCount: number }[] | null };
      const query = { endTs: `${Date.now()}`, lookback: '3600000' };
      return (await getJson<Arrows>(`${url}/api/dependencies`, query))?.data ?? [];
    },
    kill,
  };
}

/** Whether `span` is `ancestor` or was caused by it. */
export function descendsFrom(spans: readonly Span[], span: Span, ancestor: Span | undefined) {
  for (let each: Span | undefined = span; each !== undefined; each = spans.find(({ id }) => id === each!.parent))
    if (each === ancestor) return true;
  return false;
}
