// An HTTP proxy in front of Jaeger v1. It adds what early releases lack: an OTLP receiver, and icons that work offline.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { text as readText } from 'node:stream/consumers';
import { expect } from '../process.ts';
import { ICON_STYLE } from './jaeger-icons.ts';
import { thriftBatch, type ResourceSpans } from './jaeger-thrift.ts';

async function exportSpans(collector: string, request: IncomingMessage, response: ServerResponse) {
  const { resourceSpans }: { resourceSpans: ResourceSpans[] } = JSON.parse(await readText(request));
  for (const body of resourceSpans.map(thriftBatch)) {
    const headers = { 'content-type': 'application/x-thrift' };
    const result = await fetch(`http://${collector}/api/traces`, { method: 'POST', headers, body });
    const text = await result.text();
    expect(result.ok, `Jaeger rejected the spans: ${text}`);
  }
  response.writeHead(200, { 'content-type': 'application/json' }).end('{}');
}

async function forward(query: string, request: IncomingMessage, response: ServerResponse) {
  const result = await fetch(`http://${query}${request.url}`, { method: request.method! });
  const type = result.headers.get('content-type') ?? 'text/plain';
  const body = type.startsWith('text/html')
    ? (await result.text()).replace('</head>', `${ICON_STYLE}</head>`)
    : await result.bytes();
  response.writeHead(result.status, { 'content-type': type }).end(body);
}

/**
 * Serves Jaeger's UI and API, and OTLP/JSON, on `port` of the loopback interface.
 * `query` and `collector` are the `host:port` of Jaeger's HTTP listeners.
 */
export async function startV1Proxy({ port, query, collector }: { port: number; query: string; collector: string }) {
  const server = createServer((request, response) => {
    const handled =
      request.url === '/v1/traces' ? exportSpans(collector, request, response) : forward(query, request, response);
    handled.catch((error: Error) => response.writeHead(502).end(error.message));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return { close: () => server.close().closeAllConnections() };
}
