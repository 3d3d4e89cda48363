import { createServer, type IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { isReachableHost } from '@milena/config';
import { listenOn } from '@milena/connection-admission';
import { endpointText } from '@milena/model';
import { REST_CONTENT_TYPE, type RestHandler, type RestResponse } from '@milena/schema-registry-server';
import type { Addresses } from '../cluster/addresses';
import { HOST } from '../control/json-lines';

const BODY_BYTES_MAX = 8 * 2 ** 20;

/** The caller of every request: the registry has no authentication. */
export const ANONYMOUS = { principal: 'User:ANONYMOUS', remoteAddress: `${HOST}:0` };

const rejection = (status: number, message: string): RestResponse => ({
  status,
  body: JSON.stringify({ error_code: status, message }),
});

async function respond(handle: RestHandler, advertisedHost: string, request: IncomingMessage): Promise<RestResponse> {
  const { method = '', url = '', headers } = request;
  // A web page that reaches this port by DNS rebinding sends its own name as `Host`.
  const name = (headers.host ?? HOST).replace(/:\d+$/, '').replaceAll(/[[\]]/g, '').toLowerCase();
  const isOwn = isIP(name) !== 0 || ['localhost', advertisedHost.toLowerCase()].includes(name);
  if (!isOwn || headers.origin !== undefined)
    return rejection(403, 'The registry serves only localhost, IP addresses and advertisedHost, and no web pages.');
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes <= BODY_BYTES_MAX) chunks.push(chunk);
  }
  if (bytes > BODY_BYTES_MAX) return rejection(413, `The request exceeds ${BODY_BYTES_MAX} bytes.`);
  return handle({ method, url, headers, body: Buffer.concat(chunks).toString() }, ANONYMOUS);
}

/** Serves the REST API. `localUrl` is for this machine, on which the advertised host may not resolve. */
export async function serveRest(handle: RestHandler, { host, advertisedHost }: Addresses, port: number) {
  // Without a timeout, no idle connection is closed just when a client reuses it.
  const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    respond(handle, advertisedHost, request).then(
      ({ status, body }) => response.writeHead(status, { 'content-type': REST_CONTENT_TYPE }).end(body),
      () => response.destroy(),
    );
  });
  const bound = await listenOn(server, { host, port }).catch((error: NodeJS.ErrnoException) => {
    throw new Error(`the schema registry cannot listen on ${host}:${port}: ${error.code}`);
  });
  return {
    url: `http://${endpointText({ host: advertisedHost, port: bound.port })}`,
    localUrl: `http://${endpointText({ host: isReachableHost(host) ? host : HOST, port: bound.port })}`,
    /** Resolves when the port is free. */
    close: () => new Promise<void>((resolve) => server.close(() => resolve()).closeAllConnections()),
  };
}
