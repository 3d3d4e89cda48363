// Finds the Raft Fetch of one replica in a trace.
import type { Span } from './jaeger-spans.ts';

const FETCH = 'milena.raft.v1.RaftService/Fetch';

/** Whether `node`, such as `broker-2`, has a Fetch client span whose child is a server span on a controller. */
export function hasRaftFetch(spans: readonly Span[], node: string) {
  const fetchBelow = (span: Span, kind: string) =>
    spans.find(({ parent, tags }) => parent === span.id && tags['rpc.method'] === FETCH && tags['span.kind'] === kind);
  const replicate = spans.find(({ service, operation }) => service === node && operation === 'replicate');
  const client = replicate && fetchBelow(replicate, 'client');
  return client !== undefined && fetchBelow(client, 'server')?.role === 'controller';
}
