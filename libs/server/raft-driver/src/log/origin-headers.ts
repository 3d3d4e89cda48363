import type { CallOrigin } from '@milena/platform';
import type { LogRecordHeader, RecordHeader } from '@milena/record-batch';
import { traceHeader, traceOf } from './trace-header';

const CALL_ID = 'callId';

/** Builds the headers of a metadata batch's first record: the trace context and call id of the originating request. */
export function originHeaders({ trace, callId }: CallOrigin): readonly RecordHeader[] {
  return [
    ...(trace === undefined ? [] : [traceHeader(trace.traceparent)]),
    ...(callId === undefined ? [] : [{ key: CALL_ID, value: Buffer.from(callId, 'latin1') }]),
  ];
}

/** Reads the trace context and call id from record headers. Absent ones are omitted, so the result can be spread. */
export function originOf(headers: readonly LogRecordHeader[]): {
  readonly traceparent?: string;
  readonly callId?: string;
} {
  const callId = headers.find(({ key }) => key === CALL_ID)?.value?.toString('latin1');
  return { ...traceOf(headers), ...(callId === undefined ? {} : { callId }) };
}
