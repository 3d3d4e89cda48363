import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { context, trace, SpanKind, type Context, type Span, type SpanOptions } from '@opentelemetry/api';
import { createTracing, type TracingOptions } from './tracing';

const PARENT = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';

interface Started {
  readonly name: string;
  readonly options: SpanOptions;
  readonly parent: string | undefined;
}

function registerSdk(started: Started[]): void {
  const startSpan = (name: string, options: SpanOptions = {}, parent: Context = context.active()): Span => {
    started.push({ name, options, parent: trace.getSpanContext(parent)?.spanId });
    return trace.wrapSpanContext({
      traceId: '0af7651916cd43dd8448eb211c80319c',
      spanId: '00f067aa0ba902b7',
      traceFlags: 1,
    });
  };
  trace.setGlobalTracerProvider({ getTracer: () => ({ startSpan, startActiveSpan: () => undefined as never }) });
}

const options = (environment: TracingOptions['environment'] = {}): TracingOptions => ({
  nodeName: 'broker-1',
  nodeId: 1,
  environment,
  tracesPerSecond: 1,
  logger: silentLogger,
  meter: noMeter,
});

describe('createTracing', () => {
  afterEach(() => trace.disable());

  it('is off if no SDK is preloaded and no variable enables it', () => {
    expect(createTracing(options()).tracer).toBe(noTracer);
    expect(createTracing(options({ OTEL_SERVICE_NAME: 'only a name' })).tracer).toBe(noTracer);
  });

  it('starts spans under the parent context of a request', () => {
    const started: Started[] = [];
    registerSdk(started);
    const span = createTracing(options()).tracer.startSpan('create topics', {
      kind: 'server',
      parent: { traceparent: PARENT },
    });
    expect(started).toMatchObject([
      { name: 'create topics', options: { kind: SpanKind.SERVER }, parent: 'b7ad6b7169203331' },
    ]);
    expect(span.context?.traceparent).toBe('00-0af7651916cd43dd8448eb211c80319c-00f067aa0ba902b7-01');
  });

  it('starts a new trace if the parent context is invalid', () => {
    const started: Started[] = [];
    registerSdk(started);
    createTracing(options({ OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:1' })).tracer.startSpan('apply', {
      parent: { traceparent: 'nonsense' },
    });
    expect(started[0]?.parent).toBeUndefined();
  });
});
