import { MethodOptions_IdempotencyLevel as IdempotencyLevel } from '@bufbuild/protobuf/wkt';
import type { Interceptor } from '@connectrpc/connect';

/**
 * Marks each read as not sampled (W3C Trace Context), so that the polling of an open tab makes no traces. A change has
 * no `traceparent`, so the gateway starts a trace for it.
 */
export const untracedReads: Interceptor = (next) => (request) => {
  if (request.method.idempotency === IdempotencyLevel.NO_SIDE_EFFECTS)
    request.header.set('traceparent', `00-${randomHex(16)}-${randomHex(8)}-00`);
  return next(request);
};

function randomHex(byteCount: number): string {
  const bytes = crypto.getRandomValues(new Uint8Array(byteCount));
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
