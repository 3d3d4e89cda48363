// Finds the Raft Fetch of one replica in a trace.
import { SERVICES } from './traced-cluster.mjs';

const FETCH = 'milena.raft.v1.RaftService/Fetch';

/** Whether `node`, such as `broker 2`, has a Fetch client span whose child is a server span on a controller. */
export function hasRaftFetch(spans, node) {
  const fetchBelow = (span, kind) =>
    spans.find(
      ({ parent, operation, tags }) => parent === span.id && operation === FETCH && tags['span.kind'] === kind,
    );
  const replicate = spans.find(({ operation }) => operation === `replicate metadata to ${node}`);
  const client = replicate && fetchBelow(replicate, 'client');
  return client !== undefined && fetchBelow(client, 'server')?.service === SERVICES.controller;
}
