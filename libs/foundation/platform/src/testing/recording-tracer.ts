import type { Clock } from '../clock';
import type { SpanAttributes, SpanOptions, TraceContext, Tracer } from '../tracer';

/** A span as `RecordingTracer` stores it. */
export interface RecordedSpan {
  /** The name given to `RecordingTracer.of`; empty for the recording tracer itself. */
  readonly node: string;
  readonly name: string;
  readonly kind: NonNullable<SpanOptions['kind']>;
  readonly traceId: string;
  readonly context: TraceContext;
  /** The `traceparent` of the parent span; undefined for a root span. */
  readonly parent: string | undefined;
  readonly links: readonly TraceContext[];
  readonly attributes: Record<string, SpanAttributes[string]>;
  readonly events: { readonly name: string; readonly attributes: SpanAttributes }[];
  readonly startMs: number;
  /** Undefined while the span is open. */
  endMs?: number;
  error?: string | undefined;
}

/** A tracer for tests. It admits every operation and stores every span. */
export interface RecordingTracer extends Tracer {
  /** The spans of all nodes, in the order of the `startSpan` calls. */
  readonly spans: RecordedSpan[];
  /** Returns the tracer of one node of a cluster. It records into the same `spans`. */
  of(node: string): Tracer;
  /** Describes the trace of `span` as lines of `node: name [error]`, with each child indented below its parent. */
  outline(span: RecordedSpan): string[];
}

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

/** Creates a `RecordingTracer`. Span times are readings of `clock`, or 0 without one. */
export function createRecordingTracer(clock?: Pick<Clock, 'monotonicMs'>): RecordingTracer {
  const spans: RecordedSpan[] = [];
  const nowMs = (): number => clock?.monotonicMs() ?? 0;
  let count = 0;

  const of = (node: string): Tracer => ({
    isOn: true,
    admits: () => true,
    nowMs,
    startSpan(name, { kind = 'internal', parent, links = [], startMs = nowMs(), attributes } = {}) {
      count += 1;
      const traceId = parent?.traceparent.split('-')[1] ?? hex(count, 32);
      const context = { traceparent: `00-${traceId}-${hex(count, 16)}-01` };
      const place = { traceId, context, parent: parent?.traceparent, links };
      const span: RecordedSpan = { node, name, kind, ...place, attributes: { ...attributes }, events: [], startMs };
      spans.push(span);
      return {
        context,
        setAttribute: (key, value) => void (span.attributes[key] = value),
        addEvent: (event, eventAttributes = {}) => void span.events.push({ name: event, attributes: eventAttributes }),
        end: (error, endMs = nowMs()) => void Object.assign(span, { error, endMs }),
      };
    },
  });

  function outline({ traceId }: RecordedSpan): string[] {
    const trace = spans.filter((span) => span.traceId === traceId);
    const lines = ({ node, name, error, context }: RecordedSpan): string[] => [
      `${node === '' ? '' : `${node}: `}${name}${error === undefined ? '' : ` [${error}]`}`,
      ...trace
        .filter(({ parent }) => parent === context.traceparent)
        .flatMap((child) => lines(child).map((line) => `  ${line}`)),
    ];
    return trace.filter(({ parent }) => !trace.some(({ context }) => context.traceparent === parent)).flatMap(lines);
  }

  return { ...of(''), spans, of, outline };
}
