/** The W3C `traceparent` of a parent span: `00-<32 hex>-<16 hex>-<2 hex>`. */
export interface TraceContext {
  readonly traceparent: string;
}

/** The attributes of a span or of a span event. Jaeger calls them tags. */
export type SpanAttributes = Readonly<Record<string, string | number | boolean>>;

/** Truncates text that a client chose, such as an id or a path, to the 256 characters that an attribute may have. */
export function clipAttribute(text: string): string {
  return text.slice(0, 256);
}

/** A trace span that has started and not yet ended. */
export interface Span {
  /** The context to pass to child spans; undefined when tracing is off. */
  readonly context: TraceContext | undefined;
  setAttribute(name: string, value: string | number | boolean): void;
  /** Records a point in time within the span. Jaeger shows it as a log entry. */
  addEvent(name: string, attributes?: SpanAttributes): void;
  /**
   * Ends the span. `error` marks it failed, with a Kafka error name or a short reason, and becomes `error.type`.
   * `endMs` is an earlier reading of `Tracer.nowMs`; the default is now.
   */
  end(error?: string, endMs?: number): void;
}

/**
 * Starts trace spans. Disabled tracing costs nothing, because the default implementation returns one shared no-op span.
 *
 * A span without a parent starts a trace. If its kind is `server` it is a request, and the configured sampler decides
 * whether it is recorded. Any other root is a rare control-plane event and is always recorded.
 */
export interface Tracer {
  /** Whether tracing is enabled. If false, hot paths can skip building span attributes. */
  readonly isOn: boolean;
  /**
   * Whether a frequent operation, such as Produce, may start a trace now (`tracing.requests.per.second`). Each
   * operation has a rate limit of its own, so `operation` must be one of a fixed set of names. False if tracing is off.
   */
  admits(operation: string): boolean;
  /** The time of spans: fractional milliseconds since the Unix epoch. 0 if tracing is off. */
  nowMs(): number;
  /**
   * `name` is short and does not name this node: Jaeger shows it after the node's name, in a column that has space for
   * about 35 characters at the root, and for 4 fewer at each level below.
   */
  startSpan(name: string, options?: SpanOptions): Span;
}

/** The kind, place in a trace, start time and initial attributes of a new span. */
export interface SpanOptions {
  readonly kind?: 'server' | 'client' | 'internal';
  readonly parent?: TraceContext | undefined;
  readonly links?: readonly TraceContext[];
  /** An earlier reading of `Tracer.nowMs`, for work that only later turns out to belong to a trace. */
  readonly startMs?: number;
  readonly attributes?: SpanAttributes;
}

const noSpan: Span = { context: undefined, setAttribute() {}, addEvent() {}, end() {} };

/** A tracer that records nothing. */
export const noTracer: Tracer = { isOn: false, admits: () => false, nowMs: () => 0, startSpan: () => noSpan };
