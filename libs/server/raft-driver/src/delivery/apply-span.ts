import type { Platform, Span } from '@milena/platform';
import type { CommittedBatch } from '../metadata-log';

/** Batches older than this are not traced: they are being replayed, as at startup, and their trace ended long ago. */
const TRACED_AGE_MAX_MS = 60_000;

/**
 * Starts a `metadata apply` span in the trace of the request that caused the batch. Returns undefined if the batch has
 * no trace context, is too old, or tracing is off.
 */
export function applySpan(
  { clock, tracer }: Pick<Platform, 'clock' | 'tracer'>,
  { traceparent, timestamp, baseOffset, records }: CommittedBatch,
): Span | undefined {
  if (traceparent === undefined || !tracer.isOn || clock.wallMs() - timestamp > TRACED_AGE_MAX_MS) return undefined;
  const attributes = { 'milena.metadata.offset': baseOffset, 'milena.metadata.records': records.length };
  return tracer.startSpan('metadata apply', { parent: { traceparent }, attributes });
}
