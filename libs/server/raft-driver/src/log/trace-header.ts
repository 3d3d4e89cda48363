import type { LogRecordHeader, RecordHeader } from '@milena/record-batch';

const KEY = 'traceparent';

/**
 * Builds the record header that links a metadata batch to its originating span, as a W3C Trace Context `traceparent`.
 */
export function traceHeader(traceparent: string): RecordHeader {
  return { key: KEY, value: Buffer.from(traceparent, 'latin1') };
}

/** Reads the `traceparent` record header. It is omitted if absent, so the result can be spread. */
export function traceOf(headers: readonly LogRecordHeader[]): { readonly traceparent?: string } {
  const traceparent = headers.find(({ key }) => key === KEY)?.value?.toString('latin1');
  return traceparent === undefined ? {} : { traceparent };
}
