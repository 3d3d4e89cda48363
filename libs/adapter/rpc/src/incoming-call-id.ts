import { isCallId } from '@milena/platform';

/** Name of the metadata entry that carries `CallOrigin.callId`. */
export const CALL_ID_KEY = 'milena-call-id';

/**
 * Validates the call id that a caller sent; undefined if it is missing or invalid. The id is written to the metadata
 * log, so no other value may pass.
 */
export function incomingCallId(value: unknown): string | undefined {
  return typeof value === 'string' && isCallId(value) ? value : undefined;
}
