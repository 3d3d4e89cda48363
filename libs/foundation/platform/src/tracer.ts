/** The W3C `traceparent` of a parent span: `00-<32 hex>-<16 hex>-<2 hex>`. */
export interface TraceContext {
  readonly traceparent: string;
}

/** A trace span that has started and not yet ended. */
export interface Span {
  /** The context to pass to child spans; undefined when tracing is off. */
  readonly context: TraceContext | undefined;
  setAttribute(name: string, value: string | number | boolean): void;
  /** Ends the span; `error` marks it failed with a Kafka error name or a reason. */
  end(error?: string): void;
}

/**
 * Starts trace spans. Disabled tracing costs nothing, because the default implementation returns one shared no-op span.
 */
export interface Tracer {
  /** Whether tracing is enabled. If false, hot paths can skip building span attributes. */
  readonly isOn: boolean;
  startSpan(name: string, options?: SpanOptions): Span;
}

/** The kind, parent, links and initial attributes of a new span. */
export interface SpanOptions {
  readonly kind?: 'server' | 'client' | 'internal';
  readonly parent?: TraceContext;
  readonly links?: readonly TraceContext[];
  readonly attributes?: Readonly<Record<string, string | number | boolean>>;
}

const noSpan: Span = { context: undefined, setAttribute() {}, end() {} };

/** A tracer that records nothing. */
export const noTracer: Tracer = { isOn: false, startSpan: () => noSpan };
