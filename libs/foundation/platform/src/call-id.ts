import { isUuid } from '@milena/model';

/**
 * The position of an RPC in its caller's series of calls. `series` is a UUID, and `number` is 0 for a call that is not
 * part of a series.
 */
export interface CallSequence {
  readonly series: string;
  readonly number: number;
}

/**
 * The call ID for the call with this number, starting at 1, in a series. The calls of a series are sequential: each
 * starts after the previous one completed or was abandoned. A new call therefore implies that the caller no longer
 * waits for earlier ones.
 */
export function callIdInSeries({ series, number }: CallSequence): string {
  return `${series}.${number}`;
}

/** Parses a call ID into its series and number. */
export function parseCallId(callId: string): CallSequence {
  const dot = callId.indexOf('.');
  return dot < 0
    ? { series: callId, number: 0 }
    : { series: callId.slice(0, dot), number: Number(callId.slice(dot + 1)) };
}

/** Whether an untrusted string is a well-formed call ID. */
export function isCallId(text: string): boolean {
  const { series, number } = parseCallId(text);
  return isUuid(series) && (number === 0 ? text === series : /^[1-9]\d{0,14}$/.test(text.slice(series.length + 1)));
}
