// The command line that runs Jaeger v1 or v2 with in-memory storage, and with every listener on loopback.
import { run } from '../process.mjs';

/** The number of traces after which Jaeger drops the oldest. */
const TRACES_MAX = 100_000;
/** Jaeger v1's unused listeners. None may use its default port, which another Jaeger may have taken. */
const unusedListeners = [
  'collector.otlp.grpc.host-port',
  'query.grpc-server.host-port',
  'admin.http.host-port',
  'collector.grpc-server.host-port',
  'collector.http-server.host-port',
  'http-server.host-port',
  'processor.jaeger-binary.server-host-port',
  'processor.jaeger-compact.server-host-port',
  'processor.zipkin-compact.server-host-port',
];

/**
 * Returns the arguments for the Jaeger at `binary`. `query` (UI and API) and `otlp` (OTLP over HTTP) are `host:port`.
 * `staticFiles` is the directory of the UI, for a v2 binary that was built without one.
 * @param {{ binary: string, query: string, otlp: string, staticFiles?: string }} options
 */
export async function jaegerArguments({ binary, query, otlp, staticFiles }) {
  const { stdout: help } = await run(binary, ['--help']).catch((error) => {
    throw new Error(`failed to run Jaeger at ${binary}: ${error.message}`);
  });
  if (!help.includes('--query.http-server.host-port'))
    return [`--config=yaml:${JSON.stringify(v2Config({ query, otlp, staticFiles }))}`];
  return [
    `--query.http-server.host-port=${query}`,
    `--collector.otlp.http.host-port=${otlp}`,
    `--memory.max-traces=${TRACES_MAX}`,
    '--log-level=warn',
    // Later v1 releases have no agent, and reject its flags.
    ...unusedListeners.filter((flag) => help.includes(`--${flag}`)).map((flag) => `--${flag}=127.0.0.1:0`),
  ];
}

function v2Config({ query, otlp, staticFiles }) {
  return {
    service: {
      extensions: ['jaeger_storage', 'jaeger_query'],
      pipelines: { traces: { receivers: ['otlp'], exporters: ['jaeger_storage_exporter'] } },
      telemetry: { metrics: { level: 'none' }, logs: { level: 'warn' } },
    },
    extensions: {
      jaeger_storage: { backends: { memory: { memory: { max_traces: TRACES_MAX } } } },
      jaeger_query: {
        storage: { traces: 'memory' },
        http: { endpoint: query },
        grpc: { endpoint: '127.0.0.1:0' },
        ui: { assets_path: staticFiles },
      },
    },
    receivers: { otlp: { protocols: { http: { endpoint: otlp } } } },
    exporters: { jaeger_storage_exporter: { trace_storage: 'memory' } },
  };
}
