import { TokenBucket } from '@milena/model';
import type { Meter, Tracer } from '@milena/platform';

/** After a quiet period, an operation may start the traces of this long at once. */
const BURST_MS = 10_000;

export interface TraceRateLimitOptions {
  /** Traces per second that each operation may start (`tracing.requests.per.second`). */
  readonly tracesPerSecond: number;
  readonly monotonicMs: () => number;
  readonly meter: Meter;
}

/** Creates `Tracer.admits`: one token bucket per operation, so that a busy operation does not hide a rare one. */
export function createTraceRateLimit({ tracesPerSecond, monotonicMs, meter }: TraceRateLimitOptions): Tracer['admits'] {
  const rate = { perSecond: tracesPerSecond, burstMs: BURST_MS };
  const buckets = new Map<string, TokenBucket>();
  const skipped = meter.counter(
    'milena_tracing_skipped_requests_total',
    'Requests that were not traced because of tracing.requests.per.second',
  );
  return (operation) => {
    const nowMs = monotonicMs();
    let bucket = buckets.get(operation);
    if (bucket === undefined) buckets.set(operation, (bucket = new TokenBucket()));
    const isAdmitted = bucket.balance(rate, nowMs) >= 1;
    if (isAdmitted) bucket.take(rate, 1, nowMs);
    else skipped.add(1);
    return isAdmitted;
  };
}
