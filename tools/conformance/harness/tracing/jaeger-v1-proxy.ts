// An HTTP proxy in front of Jaeger v1. It adds what early releases lack: an OTLP receiver, and icons that work offline.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect } from '../process.ts';
import { ICON_STYLE } from './jaeger-icons.ts';
import { thriftBatch } from './jaeger-thrift.ts';

async function exportSpans(collector, request, response) {
  const { resourceSpans } = (await json(request)) as { resourceSpans: any[] };
  for (const body of resourceSpans.map(thriftBatch)) {
    const headers = { 'content-type': 'application/x-thrift' };
    const result = await fetch(`http://${collector}/api/traces`, { method: 'POST', headers, body });
    const text = await result.text();
    expect(result.ok, `Jaeger rejected the spans: ${text}`);
  }
  response.writeHead(200, { 'content-type': 'application/json' }).end('{}');
}

async function forward(query, request, response) {
  const result = await fetch(`http://${query}${request.url}`, { method: request.method });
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
export async function startV1Proxy({ port, query, collector }) {
  const server = createServer((request, response) => {
    const handled =
      request.url === '/v1/traces' ? exportSpans(collector, request, response) : forward(query, request, response);
    handled.catch((error) => response.writeHead(502).end(error.message));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return { close: () => server.close().closeAllConnections() };
}
