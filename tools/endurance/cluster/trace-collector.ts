// An OTLP endpoint that only counts what it receives. Jaeger would keep an hour of traces in memory.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { OPERATOR_ADDRESS } from '../../conformance/harness/hosts/network.ts';

export const COLLECTOR_PORT = 4318;

/** Starts the collector, and returns the addresses that have exported spans so far. */
export async function startTraceCollector() {
  const exporters = new Set<string | undefined>();
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    exporters.add(request.socket.remoteAddress);
    request.on('end', () => response.end()).resume();
  });
  await once(server.listen(COLLECTOR_PORT, OPERATOR_ADDRESS), 'listening');
  return exporters;
}
