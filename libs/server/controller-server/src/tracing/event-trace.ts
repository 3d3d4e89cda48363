import type { Result } from '@milena/model';
import type { Span, SpanAttributes, TraceContext, Tracer } from '@milena/platform';

/** A change that the controller makes on its own: the name and the attributes of its root span. */
export interface ControllerEvent {
  readonly name: string;
  readonly attributes?: SpanAttributes;
}

/**
 * The trace of a `ControllerEvent`, which may write several batches. The root span starts with the first decision that
 * has records, so an event that writes nothing makes no spans.
 */
export interface EventTrace {
  /** The context of the root span; undefined until it has started. */
  readonly context: TraceContext | undefined;
  /** Starts the root span at `startMs`, a reading of `Tracer.nowMs`, unless it has started. Returns its context. */
  readonly start: (startMs: number) => TraceContext | undefined;
  /** Keeps the root span open until `work` is done. The last `Result` decides whether the event failed. */
  covers(work: Promise<Result<unknown> | void>): void;
  /** Adds each count to the root span's attribute of the same name. */
  add(counts: Readonly<Record<string, number>>): void;
}

/** Prepares the trace of an event; undefined if tracing is off. */
export function eventTrace(tracer: Tracer, { name, attributes = {} }: ControllerEvent): EventTrace | undefined {
  if (!tracer.isOn) return undefined;
  const totals = new Map<string, number>();
  let root: Span | undefined;
  let inProgress = 0;
  let error: string | undefined;

  function done(outcome: Result<unknown> | void): void {
    if (outcome !== undefined) error = outcome.ok ? undefined : outcome.error.code;
    inProgress -= 1;
    if (inProgress > 0) return;
    for (const [attribute, total] of totals) root?.setAttribute(attribute, total);
    root?.end(error);
  }

  return {
    get context() {
      return root?.context;
    },
    start: (startMs) => (root ??= tracer.startSpan(name, { startMs, attributes })).context,
    covers(work) {
      inProgress += 1;
      // A rejection is a broken invariant, which the owner of the work reports.
      work.then(done, () => done());
    },
    add(counts) {
      for (const [key, count] of Object.entries(counts)) totals.set(key, (totals.get(key) ?? 0) + count);
    },
  };
}
