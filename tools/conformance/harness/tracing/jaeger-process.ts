// Starts Jaeger v1, v2 or a container of v2, with in-memory storage and with every listener on loopback.
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { run } from '../process.ts';
import { freeAddress } from '../properties.ts';
import { startV1Proxy } from './jaeger-v1-proxy.ts';

/** The number of traces after which Jaeger drops the oldest. */
const TRACES_MAX = 100_000;
/** Jaeger v1's unused listeners. None may use its default port, which another Jaeger may have taken. */
const unusedListeners = [
  'collector.otlp.grpc.host-port',
  'collector.otlp.http.host-port',
  'query.grpc-server.host-port',
  'admin.http.host-port',
  'collector.grpc-server.host-port',
  'http-server.host-port',
  'processor.jaeger-binary.server-host-port',
  'processor.jaeger-compact.server-host-port',
  'processor.zipkin-compact.server-host-port',
];

/** Which Jaeger to start: see `startJaegerProcess`. */
export interface JaegerOptions {
  binary?: string | undefined;
  image?: string | undefined;
  staticFiles?: string | undefined;
}

export interface JaegerProcess {
  /** Its standard error is a pipe. */
  child: ChildProcess;
  /** The `host:port` that receives OTLP over HTTP. */
  otlp: string;
  /** The value of OTEL_EXPORTER_OTLP_PROTOCOL for that address. */
  protocol: string;
  kill: () => void;
}

const start = (command: string, args: string[]) =>
  spawn(command, args, {
    stdio: ['ignore', 'ignore', 'pipe'],
    // Jaeger would otherwise trace its own queries.
    env: { ...process.env, SPAN_STORAGE_TYPE: 'memory', OTEL_TRACES_SAMPLER: 'always_off', JAEGER_DISABLED: 'true' },
  });

/**
 * Starts the Jaeger at `binary`, or a container of `image`, with its UI and API on `uiPort`.
 * `staticFiles` is the directory of the UI, for a v2 binary that was built without one.
 */
export async function startJaegerProcess({
  binary = 'jaeger',
  image,
  staticFiles,
  uiPort,
}: JaegerOptions & { uiPort: number }): Promise<JaegerProcess> {
  if (image !== undefined) return startContainer(image, uiPort);
  const { stdout: help } = await run(binary, ['--help']).catch((error: Error) => {
    throw new Error(`failed to run Jaeger at ${binary}: ${error.message}`);
  });
  if (help.includes('--query.http-server.host-port')) return startV1({ binary, help, uiPort });
  const otlp = await freeAddress();
  const config = v2Config({ query: `127.0.0.1:${uiPort}`, otlp, staticFiles });
  const child = start(binary, [`--config=yaml:${JSON.stringify(config)}`]);
  return { child, otlp, protocol: 'http/protobuf', kill: () => child.kill('SIGKILL') };
}

async function startContainer(image: string, uiPort: number) {
  const name = `milena-jaeger-${randomUUID().slice(0, 8)}`;
  const otlp = await freeAddress();
  const ports = ['--publish', `127.0.0.1:${uiPort}:16686`, '--publish', `${otlp}:4318`];
  const child = start('docker', ['run', '--rm', '--name', name, '--env', 'OTEL_TRACES_SAMPLER', ...ports, image]);
  function kill() {
    child.kill('SIGKILL');
    // A container outlives its client.
    spawnSync('docker', ['rm', '--force', '--volumes', name], { timeout: 30_000 });
  }
  return { child, otlp, protocol: 'http/protobuf', kill };
}

async function startV1({ binary, help, uiPort }: { binary: string; help: string; uiPort: number }) {
  const query = await freeAddress();
  const collector = await freeAddress();
  const proxy = await startV1Proxy({ port: uiPort, query, collector });
  const child = start(binary, [
    `--query.http-server.host-port=${query}`,
    `--collector.http-server.host-port=${collector}`,
    `--memory.max-traces=${TRACES_MAX}`,
    '--log-level=warn',
    // Early releases have no OTLP receiver and later ones no agent. Jaeger rejects the flags of what it lacks.
    ...unusedListeners.filter((flag) => help.includes(`--${flag}`)).map((flag) => `--${flag}=127.0.0.1:0`),
  ]);
  function kill() {
    child.kill('SIGKILL');
    proxy.close();
  }
  return { child, otlp: `127.0.0.1:${uiPort}`, protocol: 'http/json', kill };
}

function v2Config({ query, otlp, staticFiles }: { query: string; otlp: string; staticFiles: string | undefined }) {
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
