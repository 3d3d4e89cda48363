// Runs Jaeger all-in-one with in-memory storage on free loopback ports, and queries its HTTP API.
import { spawn } from 'node:child_process';
import { jaeger } from '../prerequisites.mjs';
import { until } from '../process.mjs';
import { reservePort } from '../properties.mjs';

/** All of Jaeger's listeners. None may use its default port, which another Jaeger may have taken. */
const listeners = {
  query: 'query.http-server.host-port',
  otlp: 'collector.otlp.http.host-port',
  otlpGrpc: 'collector.otlp.grpc.host-port',
  queryGrpc: 'query.grpc-server.host-port',
  admin: 'admin.http.host-port',
  collectorGrpc: 'collector.grpc-server.host-port',
  collectorHttp: 'collector.http-server.host-port',
  sampling: 'http-server.host-port',
};
/** Jaeger's UDP processors. They are unused, so the operating system chooses their ports. */
const processors = ['jaeger-binary', 'jaeger-compact', 'zipkin-compact'];

/** Starts Jaeger. `endpoint` is what OTEL_EXPORTER_OTLP_ENDPOINT takes. */
export async function startJaeger() {
  const address = {};
  for (const name of Object.keys(listeners)) address[name] = `127.0.0.1:${await reservePort()}`;
  const flags = Object.entries(listeners).map(([name, flag]) => `--${flag}=${address[name]}`);
  flags.push(...processors.map((name) => `--processor.${name}.server-host-port=127.0.0.1:0`));
  const child = spawn(jaeger(), [...flags, '--log-level=warn'], {
    stdio: ['ignore', 'ignore', 'pipe'],
    // Jaeger would otherwise trace its own queries.
    env: { ...process.env, SPAN_STORAGE_TYPE: 'memory', OTEL_TRACES_SAMPLER: 'always_off' },
  });
  let stderr = '';
  child.stderr.on('data', (chunk) => (stderr = (stderr + chunk).slice(-4_000)));

  async function get(path) {
    const response = await fetch(`http://${address.query}${path}`, { signal: AbortSignal.timeout(10_000) });
    if (response.status === 404) return [];
    if (!response.ok) throw new Error(`Jaeger responded to ${path} with ${response.status}: ${await response.text()}`);
    return JSON.parse(await response.text()).data ?? [];
  }

  await until('Jaeger to start', 20_000, async () => {
    if (child.exitCode !== null) throw new Error(`Jaeger ended with ${child.exitCode}:\n${stderr}`);
    return get('/api/services').then(
      () => true,
      () => undefined,
    );
  });
  return {
    endpoint: `http://${address.otlp}`,
    /** Returns the spans of a trace, or an empty list. */
    trace: async (id) => spansOf((await get(`/api/traces/${id}`))[0]),
    /** Searches as Jaeger's UI does, and returns each trace as spans. An empty `operation` matches all. */
    async find(service, operation = '', tags = {}) {
      const query = new URLSearchParams({
        service,
        operation,
        tags: JSON.stringify(tags),
        lookback: '1h',
        limit: '200',
      });
      return (await get(`/api/traces?${query}`)).map(spansOf);
    },
    operations: (service) => get(`/api/services/${encodeURIComponent(service)}/operations`),
    /** The arrows of the System Architecture graph, as `{parent, child, callCount}`. */
    dependencies: () => get(`/api/dependencies?endTs=${Date.now()}&lookback=3600000`),
    services: () => get('/api/services'),
    kill: () => child.kill('SIGKILL'),
  };
}

const byKey = (pairs) => Object.fromEntries(pairs.map(({ key, value }) => [key, value]));

/** Spans as `{id, parent, traceId, service, instance, operation, startMs, durationMs, tags, events}`, in start order. */
function spansOf(trace) {
  if (trace === undefined) return [];
  const inOrder = trace.spans.toSorted((left, right) => left.startTime - right.startTime);
  return inOrder.map(({ spanID, traceID, references, operationName, processID, ...span }) => {
    const { serviceName, tags } = trace.processes[processID];
    return {
      id: spanID,
      parent: references.find(({ refType }) => refType === 'CHILD_OF')?.spanID,
      traceId: traceID,
      service: serviceName,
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
export function descendsFrom(spans, span, ancestor) {
  for (let each = span; each !== undefined; each = spans.find(({ id }) => id === each.parent))
    if (each === ancestor) return true;
  return false;
}
