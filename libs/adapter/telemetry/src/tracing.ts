import { createRequire } from 'node:module';
import { noTracer, type Logger, type Meter, type Tracer } from '@milena/platform';
import { otelVariables } from './otel-variables';
import { tracerOn, type OpenTelemetryApi } from './open-telemetry-tracer';
import { startSpanExport } from './span-export';
import { createTraceRateLimit } from './trace-rate-limit';

/**
 * The global key under which @opentelemetry/api stores a registered SDK. All copies of version 1 in a process share it.
 */
const REGISTRY = Symbol.for('opentelemetry.js.api.1');
/** Timeout for flushing the remaining spans at shutdown. */
const FLUSH_WITHIN_MS = 1_500;

export interface TracingOptions {
  /** The default `service.name`, such as `broker-3`. */
  readonly nodeName: string;
  readonly nodeId: number;
  /** The environment variables; OTEL_* are read. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The value of `tracing.requests.per.second`. */
  readonly tracesPerSecond: number;
  readonly logger: Logger;
  readonly meter: Meter;
}

/** A tracer with the function that shuts down its exporter. */
export interface Tracing {
  readonly tracer: Tracer;
  /** Flushes the remaining spans, with a timeout. Never rejects. */
  stop(): Promise<void>;
}

const OFF: Tracing = { tracer: noTracer, stop: () => Promise.resolve() };

/**
 * Sets up tracing for a service. Uses a preloaded SDK (`node --require ./otel.cjs main.js`) if there is one, or else a
 * private SDK if the OTEL_* variables enable trace export. Otherwise tracing is off and no SDK is loaded. If the
 * exporter cannot be created, tracing is off and a warning is logged. Throws if the SDK is needed but not installed.
 */
export function createTracing(options: TracingOptions): Tracing {
  const { nodeName, nodeId, environment, tracesPerSecond, logger, meter } = options;
  const registry = (globalThis as Record<symbol, unknown>)[REGISTRY] as { trace?: unknown } | undefined;
  const isPreloaded = registry?.trace !== undefined;
  const variables = isPreloaded ? undefined : otelVariables(environment);
  if (!isPreloaded && variables === undefined) return OFF;
  const api = createRequire(__filename)('@opentelemetry/api') as OpenTelemetryApi;
  const admits = createTraceRateLimit({ tracesPerSecond, monotonicMs: () => performance.now(), meter });
  if (variables === undefined)
    return {
      tracer: tracerOn({ api, tracer: api.trace.getTracer('milena'), admits }),
      stop: async () => {},
    };
  for (const problem of variables.problems) logger.warn('configuration warning; continuing', { warning: problem });
  const otlp = variables.exporter;
  if (otlp === undefined) return OFF;
  try {
    const { tracer, shutdown } = startSpanExport({ nodeName, nodeId, variables, otlp, logger });
    return { tracer: tracerOn({ api, tracer, admits }), stop: () => within(FLUSH_WITHIN_MS, shutdown()) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') throw error;
    // A mistake in the settings of tracing must not stop the service.
    logger.warn('failed to create the trace exporter; tracing is disabled', { error: (error as Error).message });
    return OFF;
  }
}

function within(ms: number, work: Promise<void>): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    const done = (): void => {
      clearTimeout(timer);
      resolve();
    };
    work.then(done, done);
  });
}
