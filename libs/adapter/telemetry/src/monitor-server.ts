import { createServer, type Server } from 'node:http';
import { admitHttp, ConnectionAdmission, DEFAULT_ADMISSION_LIMITS, listenOn } from '@milena/connection-admission';
import type { Endpoint } from '@milena/model';
import { noMeter, silentLogger, type Logger, type Meter } from '@milena/platform';
import type { Handshake } from '@milena/tls';
import type { MonitorHandler } from './monitor-handler';
import { limitPipelining } from './pipelining-limit';

/** Connection limit. No monitoring connection counts as authenticated, so a new scrape or probe is always admitted. */
const CONNECTIONS_MAX = 1_000;
/** Maximum number of pending requests per connection. Scrapers send one request at a time. */
const PENDING_REQUESTS_MAX = 8;
const HEADERS_MAX = 50;
const HEADER_BYTES_MAX = 8 * 1024;
const HEADERS_WITHIN_MS = 5_000;
const REQUEST_WITHIN_MS = 10_000;
const IDLE_MS = 65_000;

/** An HTTP server for the monitoring endpoints. */
export interface MonitorServer {
  /**
   * Starts listening. Resolves to the bound endpoint, or to undefined if stopped first. Rejects with the socket's
   * error.
   */
  start(): Promise<Endpoint | undefined>;
  /** Closes all connections and stops listening. */
  stop(): Promise<void>;
}

/** Optional parts of a monitor server. */
interface MonitorServerOptions {
  /** The TLS handshake. Without it, the server uses plaintext. */
  readonly handshake: Handshake | undefined;
  readonly logger: Logger | undefined;
  readonly meter: Meter | undefined;
}

/**
 * Creates a server for the monitoring endpoints only. It reads no request bodies and limits connections, headers and
 * time.
 */
export function createMonitorServer(
  { host, port }: Endpoint,
  handler: MonitorHandler,
  { handshake, logger = silentLogger, meter = noMeter }: MonitorServerOptions,
): MonitorServer {
  const server = createServer({
    maxHeaderSize: HEADER_BYTES_MAX,
    headersTimeout: HEADERS_WITHIN_MS,
    requestTimeout: REQUEST_WITHIN_MS,
    keepAliveTimeout: IDLE_MS,
    connectionsCheckingInterval: HEADERS_WITHIN_MS,
  });
  server.maxHeadersCount = HEADERS_MAX;
  limitPipelining(server, PENDING_REQUESTS_MAX);
  const limits = { ...DEFAULT_ADMISSION_LIMITS, connectionsMax: CONNECTIONS_MAX };
  admitHttp(
    server,
    new ConnectionAdmission({ listener: 'MONITOR', limits, logger, meter, ipThrottleMs: () => 0 }),
    handshake,
  );
  server.on('request', (request, response) => {
    // Close the connection after the response if the request has a body, so that the body is never read.
    if (Number(request.headers['content-length'] ?? 0) > 0 || request.headers['transfer-encoding'] !== undefined) {
      response.setHeader('connection', 'close');
    }
    if (!handler(request, response)) response.writeHead(404, { 'content-length': 0 }).end();
  });
  return {
    start: () => listening(server, { host, port }),
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

async function listening(server: Server, endpoint: Endpoint): Promise<Endpoint | undefined> {
  const closed = new Promise<undefined>((resolve) => server.once('close', () => resolve(undefined)));
  const bound = await Promise.race([listenOn(server, endpoint), closed]);
  server.on('error', () => undefined);
  return bound;
}
