import type { ReactNode } from 'react';
import { useCaller } from '../caller/caller';

/** Links to a trace in the tracing UI of `admin.trace.url.template`. Without that config it shows the trace id. */
export function TraceLink({ traceId }: { readonly traceId: string }): ReactNode {
  const { traceUrlTemplate } = useCaller();
  if (traceId === '') return null;
  if (traceUrlTemplate === '')
    return (
      <span className="trace-id mono muted" title={`Trace ${traceId}`}>
        {traceId}
      </span>
    );
  const href = traceUrlTemplate.replaceAll('{trace_id}', encodeURIComponent(traceId));
  return (
    <a href={href} target="_blank" rel="noreferrer" aria-label={`Trace ${traceId}`}>
      Trace ↗
    </a>
  );
}
