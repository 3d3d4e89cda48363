import type { Span, TraceContext, Tracer } from '@milena/platform';
import type * as OpenTelemetry from '@opentelemetry/api';

/** The package @opentelemetry/api, which is loaded only if tracing is enabled. */
export type OpenTelemetryApi = typeof OpenTelemetry;

export interface OpenTelemetryTracerOptions extends Pick<Tracer, 'admits'> {
  readonly api: OpenTelemetryApi;
  readonly tracer: OpenTelemetry.Tracer;
}

const TRACEPARENT = /^[\da-f]{2}-([\da-f]{32})-([\da-f]{16})-([\da-f]{2})$/;
/** A larger difference from `Date.now` means that the system clock was set. */
const CLOCK_DRIFT_MAX_MS = 5;

/**
 * Implements the `Tracer` port on an OpenTelemetry tracer. Parents are passed explicitly, never through the ambient
 * context.
 */
export function tracerOn({ api, tracer, admits }: OpenTelemetryTracerOptions): Tracer {
  const kinds = { server: api.SpanKind.SERVER, client: api.SpanKind.CLIENT, internal: api.SpanKind.INTERNAL };
  const nowMs = createSpanClock();
  return {
    isOn: true,
    admits,
    nowMs,
    startSpan(name, { kind = 'internal', parent, links = [], startMs = nowMs(), attributes = {} } = {}) {
      const linked = links.flatMap((link) => spanContext(link) ?? []).map((context) => ({ context }));
      const options = { kind: kinds[kind], attributes, links: linked, startTime: startMs };
      const cause = spanContext(parent);
      const context = cause === undefined ? api.ROOT_CONTEXT : api.trace.setSpanContext(api.ROOT_CONTEXT, cause);
      return adapt(api, tracer.startSpan(name, options, context), nowMs);
    },
  };
}

/** The SDK starts spans at whole milliseconds, which would show the short steps of a request in the wrong order. */
function createSpanClock(): () => number {
  let originMs = performance.timeOrigin;
  return () => {
    const driftMs = Date.now() - (originMs + performance.now());
    if (Math.abs(driftMs) > CLOCK_DRIFT_MAX_MS) originMs += driftMs;
    return originMs + performance.now();
  };
}

function adapt(api: OpenTelemetryApi, span: OpenTelemetry.Span, nowMs: () => number): Span {
  const { traceId, spanId, traceFlags } = span.spanContext();
  return {
    context: { traceparent: `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, '0')}` },
    setAttribute: (key, value) => void span.setAttribute(key, value),
    addEvent: (name, attributes = {}) => void span.addEvent(name, attributes, nowMs()),
    end: (error, endMs = nowMs()) => {
      if (error !== undefined)
        span.setAttribute('error.type', error).setStatus({ code: api.SpanStatusCode.ERROR, message: error });
      span.end(endMs);
    },
  };
}

function spanContext(context: TraceContext | undefined): OpenTelemetry.SpanContext | undefined {
  const match = TRACEPARENT.exec(context?.traceparent ?? '');
  if (match === null) return undefined;
  const [, traceId = '', spanId = '', flags = ''] = match;
  return { traceId, spanId, traceFlags: parseInt(flags, 16), isRemote: true };
}
