import type { TraceContext } from '@milena/platform';

/** A W3C `traceparent` in the format of version 00, without the fields that later versions may append. */
const TRACEPARENT = /^[\da-f]{2}-[\da-f]{32}-[\da-f]{16}-[\da-f]{2}$/;

/**
 * Validates the `traceparent` that a caller sent; undefined if it is missing or invalid. It is propagated to other
 * services and written to the metadata log, so no other value may pass.
 */
export function incomingTrace(traceparent: unknown): TraceContext | undefined {
  return typeof traceparent === 'string' && TRACEPARENT.test(traceparent) ? { traceparent } : undefined;
}
