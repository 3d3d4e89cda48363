import type { Platform, Span } from '@milena/platform';
import type { CommittedBatch } from '../metadata-log';

/** Starts the span `apply` in the trace of a batch. Returns undefined if the batch has no `trace`. */
export function applySpan(
  { tracer }: Pick<Platform, 'tracer'>,
  { trace, baseOffset, records }: CommittedBatch,
): Span | undefined {
  if (trace === undefined) return undefined;
  const attributes = { 'milena.metadata.offset': baseOffset, 'milena.metadata.records': records.length };
  return tracer.startSpan('apply', { parent: trace, attributes });
}
