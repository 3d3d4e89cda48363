import type { Counter, Meter } from '@milena/platform';

/** Returns the request counter of a method, given as `/package.Service/Method`. */
export type RequestCounts = (method: string) => Counter;

/** Creates the counters of outgoing requests. Every unary call and every message on a stream counts as one request. */
export function createRequestCounts(meter: Meter): RequestCounts {
  const counters = new Map<string, Counter>();
  return (path) => {
    let counter = counters.get(path);
    if (counter === undefined) {
      const labels = { rpc_method: path.slice(1) };
      counter = meter.counter('rpc_client_requests_total', 'gRPC requests sent, including messages on streams', labels);
      counters.set(path, counter);
    }
    return counter;
  };
}
