import type { Meter, Tracer } from '@milena/platform';

/** After a quiet period, an operation may start the traces of this many seconds at once. */
const BURST_SECONDS = 10;

export interface TraceRateLimitOptions {
  /** Traces per second that each operation may start (`tracing.requests.per.second`). */
  readonly tracesPerSecond: number;
  readonly monotonicMs: () => number;
  readonly meter: Meter;
}

/** Creates `Tracer.admits`: one token bucket per operation, so that a busy operation does not hide a rare one. */
export function createTraceRateLimit({ tracesPerSecond, monotonicMs, meter }: TraceRateLimitOptions): Tracer['admits'] {
  const burst = tracesPerSecond * BURST_SECONDS;
  const buckets = new Map<string, { tokens: number; refilledMs: number }>();
  const skipped = meter.counter(
    'milena_tracing_skipped_requests_total',
    'Requests that were not traced because of tracing.requests.per.second',
  );
  return (operation) => {
    const nowMs = monotonicMs();
    let bucket = buckets.get(operation);
    if (bucket === undefined) buckets.set(operation, (bucket = { tokens: burst, refilledMs: nowMs }));
    bucket.tokens = Math.min(burst, bucket.tokens + ((nowMs - bucket.refilledMs) * tracesPerSecond) / 1000);
    bucket.refilledMs = nowMs;
    const isAdmitted = bucket.tokens >= 1;
    if (isAdmitted) bucket.tokens -= 1;
    else skipped.add(1);
    return isAdmitted;
  };
}
