import type { TxnMarkerEntry } from '@milena/cluster-protocol';
import type { ErrorName } from '@milena/model';
import type { Span, TraceContext, Tracer } from '@milena/platform';
import { partitionSetAttributes } from './partition-set-attributes';
import type { TransactionTrace } from './transaction-trace';

/** The outcome of a marker request: one error code for each marker, or none at all if there was no response. */
type MarkerErrors = Promise<readonly ErrorName[]>;

/**
 * Sends one request to a broker, inside a span for each traced transaction that has markers in it. An RPC has only one
 * parent, so it belongs to the first of these spans, and the others link to that.
 */
export function spanOfMarkerRequest(
  brokerId: number,
  markers: readonly { readonly trace: TransactionTrace | undefined }[],
  send: (parent: TraceContext | undefined) => MarkerErrors,
): MarkerErrors {
  if (markers.every(({ trace }) => trace === undefined)) return send(undefined);
  const spans = new Map<TransactionTrace, Span>();
  let parent: TraceContext | undefined;
  for (const trace of new Set(markers.map((marker) => marker.trace))) {
    const span = trace?.startMarkers(brokerId, { links: parent === undefined ? [] : [parent] });
    if (trace !== undefined && span !== undefined) spans.set(trace, span);
    parent ??= span?.context;
  }
  return send(parent).then((errors) => {
    for (const [trace, span] of spans) {
      const failed = markers.findIndex((marker, index) => marker.trace === trace && errors[index] !== 'NONE');
      span.end(failed < 0 ? undefined : (errors[failed] ?? 'NETWORK_EXCEPTION'));
    }
    return errors;
  });
}

/** Runs `append` on the partition leader. If the request is traced, a span lasts until the markers are replicated. */
export function spanOfMarkerAppend(
  tracer: Tracer,
  request: {
    readonly nodeId: number;
    readonly ends: readonly TxnMarkerEntry[];
    readonly parent?: TraceContext | undefined;
  },
  append: () => MarkerErrors,
): MarkerErrors {
  const { nodeId, ends, parent } = request;
  if (parent === undefined || !tracer.isOn) return append();
  const attributes = partitionSetAttributes(ends.flatMap(({ partitions }) => partitions));
  const span = tracer.startSpan(`append markers on broker ${nodeId}`, { parent, attributes });
  return append().then((errors) => {
    span.end(errors.find((error) => error !== 'NONE'));
    return errors;
  });
}
