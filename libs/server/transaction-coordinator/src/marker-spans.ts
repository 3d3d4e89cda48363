import { writeMarkersRpc, type TxnMarkerEntry } from '@milena/cluster-protocol';
import type { ErrorName } from '@milena/model';
import { startRpcSpan, type Span } from '@milena/platform';
import { partitionSetAttributes } from './partition-set-attributes';
import type { TransactionTrace } from './transaction-trace';

/** The outcome of a marker request: one error code for each marker, or none at all if there was no response. */
type MarkerErrors = Promise<readonly ErrorName[]>;

/**
 * Sends one request to a broker, inside a span for each traced transaction that has markers in it: the client span
 * `WriteMarkers`, or `append markers` if the broker is this one. A server span has only one parent, so `send` gets the
 * first of these spans, and the others link to that.
 */
export function spanOfMarkerRequest(
  { brokerId, isLocal }: { readonly brokerId: number; readonly isLocal: boolean },
  markers: readonly { readonly end: TxnMarkerEntry; readonly trace: TransactionTrace | undefined }[],
  send: (span: Span | undefined) => MarkerErrors,
): MarkerErrors {
  if (markers.every(({ trace }) => trace === undefined)) return send(undefined);
  const partitions = markers.flatMap(({ end }) => end.partitions);
  const attributes = { 'milena.peer.node.id': brokerId, ...partitionSetAttributes(partitions) };
  const spans = new Map<TransactionTrace, Span>();
  let first: Span | undefined;
  for (const trace of new Set(markers.map((marker) => marker.trace))) {
    const links = first?.context === undefined ? [] : [first.context];
    const span = trace?.startMarkers((tracer, parent) =>
      isLocal
        ? tracer.startSpan('append markers', { parent, links, attributes })
        : startRpcSpan(tracer, writeMarkersRpc.method, { kind: 'client', parent, links, attributes }),
    );
    if (trace !== undefined && span !== undefined) spans.set(trace, span);
    first ??= span;
  }
  return send(first).then((errors) => {
    for (const [trace, span] of spans) {
      const failed = markers.findIndex((marker, index) => marker.trace === trace && errors[index] !== 'NONE');
      span.end(failed < 0 ? undefined : (errors[failed] ?? 'NETWORK_EXCEPTION'));
    }
    return errors;
  });
}
