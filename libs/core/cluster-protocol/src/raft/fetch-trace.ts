import type { Offset } from '@milena/model';
import type { FetchTrace as RaftFetchTrace } from '@milena/proto/raft/raft';
import { offsetFromWire } from '../wire-values';

/** Maximum number of traces in one Fetch request or response. The decoder drops the rest. */
export const FETCH_TRACES_MAX = 32;

/** A traced batch of a Fetch response, or its echo in the next Fetch request. raft.proto describes the exchange. */
export interface FetchTrace {
  /** W3C traceparent of the parent span, as the peer sent it. The receiver must validate it. */
  readonly traceparent: string;
  /** Offset of the last record of the batch. */
  readonly lastOffset: Offset;
  /** How long the leader had parked the request before the batch was appended, in milliseconds. */
  readonly parkedMs: number;
  /** When the leader had both the request and the batch, in milliseconds since the Unix epoch on its clock. */
  readonly startMs: number;
  /** When the leader sent the response, in milliseconds since the Unix epoch on its clock. */
  readonly endMs: number;
}

/** The part of a Fetch request or response that only tracing uses. The Raft state machine ignores it. */
export interface FetchTraces {
  readonly traces?: readonly FetchTrace[];
}

/** Converts the traces of a Fetch message to their protobuf form. */
export function fetchTracesToWire({ traces = [] }: FetchTraces): Omit<RaftFetchTrace, '$typeName'>[] {
  return traces.map((trace) => ({ ...trace, lastOffset: BigInt(trace.lastOffset) }));
}

/** Converts the traces of a Fetch message, without those whose times are invalid. The result can be spread. */
export function fetchTracesFromWire(messages: readonly RaftFetchTrace[]): FetchTraces {
  if (messages.length === 0) return {};
  const traces = messages
    .slice(0, FETCH_TRACES_MAX)
    .filter(({ parkedMs, startMs, endMs }) => parkedMs >= 0 && startMs >= 0 && endMs >= startMs)
    .map(({ traceparent, lastOffset, parkedMs, startMs, endMs }) => {
      return { traceparent, lastOffset: offsetFromWire(lastOffset), parkedMs, startMs, endMs };
    });
  return { traces };
}
