import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { admitHttp, listenOn, type ConnectionAdmission } from '@milena/connection-admission';
import { endpointText, type Endpoint } from '@milena/model';
import type { Logger } from '@milena/platform';
import { limitPipelining } from '@milena/telemetry';
import type { Handshake } from '@milena/tls';
import type { ConnectHandler } from './admin-connect';

/** Requests of one connection that wait for their answers; clients send one at a time. */
const UNANSWERED_MAX = 16;
const HEADER_BYTES_MAX = 16 * 1024;
const HEADERS_MAX = 100;
const HEADERS_WITHIN_MS = 10_000;
const REQUEST_WITHIN_MS = 30_000;
const IDLE_MS = 65_000;
const CHECK_INTERVAL_MS = 1_000;

/** What an HTTP server answers with. */
export interface AdminHttpServerOptions extends Endpoint {
  /** Sees every request first. Returns true if it has rejected the request and sent the response. */
  readonly reject: (request: IncomingMessage, response: ServerResponse) => boolean;
  /** The monitor's pages: says whether a request was for one of them. */
  readonly monitor: (request: IncomingMessage, response: ServerResponse) => boolean;
  /** Everything else. */
  readonly handle: ConnectHandler;
  /** Plain text when left out. */
  readonly handshake: Handshake | undefined;
  readonly admission: ConnectionAdmission;
  readonly logger: Logger;
}

/** The HTTP listener of a gateway. */
export interface AdminHttpServer {
  /** Starts to listen; where. Rejects with the error of the socket. */
  start(): Promise<Endpoint>;
  /** Lets requests under way end for at most `graceMs`, then cuts the connections. */
  stop(graceMs: number): Promise<void>;
}

/** Makes an HTTP server whose connections, headers and times are bounded. */
export function createAdminHttpServer(options: AdminHttpServerOptions): AdminHttpServer {
  const server = createServer({
    maxHeaderSize: HEADER_BYTES_MAX,
    headersTimeout: HEADERS_WITHIN_MS,
    requestTimeout: REQUEST_WITHIN_MS,
    keepAliveTimeout: IDLE_MS,
    connectionsCheckingInterval: CHECK_INTERVAL_MS,
  });
  server.maxHeadersCount = HEADERS_MAX;
  limitPipelining(server, UNANSWERED_MAX);
  const connectionOf = admitHttp(server, options.admission, options.handshake);
  server.on('request', (request, response) => {
    if (options.reject(request, response) || options.monitor(request, response)) return;
    const { socket, headers } = request;
    const { remoteAddress: host, remotePort: port } = socket;
    const connection = connectionOf(socket);
    const caller = {
      peer: host === undefined || port === undefined ? 'unknown' : endpointText({ host, port }),
      ...(options.handshake && { tls: { principal: connection?.principal, uris: [] } }),
      ...(headers.authorization !== undefined && { authorization: headers.authorization }),
    };
    void options.handle(request, response, caller, () => connection?.admitted.authenticate('client'));
  });
  return {
    start: () => listening(server, options),
    stop: (graceMs) =>
      new Promise((resolve) => {
        const deadline = setTimeout(() => server.closeAllConnections(), graceMs);
        server.close(() => {
          clearTimeout(deadline);
          resolve();
        });
        server.closeIdleConnections();
      }),
  };
}

async function listening(server: Server, { host, port, logger }: AdminHttpServerOptions): Promise<Endpoint> {
  const endpoint = await listenOn(server, { host, port });
  server.on('error', (error) => logger.error('accepting connections failed', { error: error.message }));
  return endpoint;
}
