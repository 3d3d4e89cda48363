import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { endpointText, type Endpoint } from '@milena/model';
import type { CallContext, Logger } from '@milena/platform';
import { limitPipelining } from '@milena/telemetry';
import { listenOn, secureHttp, type Handshake } from '@milena/tls';

const CONNECTIONS_MAX = 1000;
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
  readonly handle: (request: IncomingMessage, response: ServerResponse, caller: CallContext) => Promise<void>;
  /** Plain text when left out. */
  readonly handshake: Handshake | undefined;
  /** Called with each connection before anything is read from it, and may close it. */
  readonly onAccepted?: (socket: Socket) => void;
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
  server.maxConnections = CONNECTIONS_MAX;
  limitPipelining(server, UNANSWERED_MAX);
  const principalOf = options.handshake && secureHttp(server, options.handshake);
  server.on('connection', (socket) => options.onAccepted?.(socket));
  server.on('request', (request, response) => {
    if (options.reject(request, response) || options.monitor(request, response)) return;
    const { socket, headers } = request;
    const { remoteAddress: host, remotePort: port } = socket;
    void options.handle(request, response, {
      peer: host === undefined || port === undefined ? 'unknown' : endpointText({ host, port }),
      ...(principalOf && { tls: { principal: principalOf(socket), uris: [] } }),
      ...(headers.authorization !== undefined && { authorization: headers.authorization }),
    });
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
