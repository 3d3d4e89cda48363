import type { Span, TraceContext, Tracer } from '@milena/platform';

/** The place of one call to the controller in the traces of its writes. */
interface BatchTrace {
  /** The parent of the call's spans: the root span of the first traced write. */
  readonly parent: TraceContext;
  /** Records the end of the call. */
  end(): void;
}

/**
 * Traces a batch of `writeCount` writes, of which `roots` are traced; undefined if none is. A span has one parent, so
 * the call appears in the trace of the first. Each other write gets a span that links to that trace.
 */
export function traceBatch(tracer: Tracer, roots: readonly Span[], writeCount: number): BatchTrace | undefined {
  const parent = roots[0]?.context;
  if (parent === undefined) return undefined;
  for (const root of roots) root.setAttribute('milena.zookeeper.batch.size', writeCount);
  const spans = roots
    .slice(1)
    .map(({ context }) => tracer.startSpan('write in a linked trace', { parent: context, links: [parent] }));
  return { parent, end: () => spans.forEach((span) => span.end()) };
}
