import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import {
  apiVersions,
  saslAuthenticate,
  saslHandshake,
  type Api,
  type Fields,
  type Message,
  type MessageInput,
} from '@milena/kafka-protocol';
import { endpointText, type Endpoint } from '@milena/model';
import { CommandFailure, type FailureExitCode } from '../command-failure';
import { bootstrapEndpoints } from './bootstrap-endpoints';
import type { ClientSecurity } from './client-security';
import { NO_BROKER_HINT, throwOnError } from './kafka-failure';
import { authenticateWithSasl } from './authenticate-with-sasl';

const CLIENT_ID = 'milena-cli';
const SIZE_BYTES = 4;
/** Maximum response size. No command needs a larger response. */
const RESPONSE_BYTES_MAX = 64 * 1024 * 1024;

/** Options of one request. */
export interface RequestOptions {
  /** Time to wait for the response. Default: 10 s. */
  readonly timeoutMs?: number;
  /** Highest API version to use, for APIs whose later versions have different semantics. */
  readonly versionMax?: number;
}

/**
 * A connection to one broker, with one request in flight at a time. Every wait has a timeout; failures throw a
 * CommandFailure.
 */
export interface KafkaClient {
  /** Sends a request with the highest API version that both sides support. */
  request<Q extends Fields, S extends Fields>(
    api: Api<Q, S>,
    body: MessageInput<Q>,
    options?: RequestOptions,
  ): Promise<Message<S>>;
  close(): void;
}

/** Connects to the first reachable broker of `bootstrap` (`host:port,...`). */
export async function connectToCluster(
  bootstrap: string,
  timeoutMs = 5_000,
  security: ClientSecurity = {},
): Promise<KafkaClient> {
  let last: unknown;
  for (const endpoint of bootstrapEndpoints(bootstrap)) {
    try {
      return await connectToBroker(endpoint, timeoutMs, security);
    } catch (error) {
      last = error;
    }
  }
  throw last;
}

/** Connects to a broker, negotiates API versions, and authenticates if SASL is configured. */
export async function connectToBroker(
  endpoint: Endpoint,
  timeoutMs = 5_000,
  { tls, sasl }: ClientSecurity = {},
): Promise<KafkaClient> {
  const client = await connectAndNegotiateVersions(endpoint, timeoutMs, tls);
  if (sasl === undefined) return client;
  const who = `user ${sasl.username}`;
  try {
    throwOnError(who, (await client.request(saslHandshake, sasl)).errorCode, null);
    await authenticateWithSasl(sasl, async (message) => {
      const response = await client.request(saslAuthenticate, { authBytes: Buffer.from(message) });
      throwOnError(who, response.errorCode, response.errorMessage);
      return response.authBytes.toString();
    });
    return client;
  } catch (error) {
    client.close();
    throw error;
  }
}

async function connectAndNegotiateVersions(
  endpoint: Endpoint,
  timeoutMs: number,
  tls: ClientSecurity['tls'],
): Promise<KafkaClient> {
  const broker = endpointText(endpoint);
  const exchange = createExchange(await openSocket(endpoint, timeoutMs, tls), broker);
  const header = { apiVersion: 0, correlationId: 0, clientId: CLIENT_ID };
  const frame = await exchange.send(apiVersions.encodeRequest(header, {}), timeoutMs);
  const spoken = new Map(
    apiVersions
      .decodeResponse(0, frame)
      .body.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, { min: minVersion, max: maxVersion }]),
  );
  let correlationId = 0;
  let turn: Promise<unknown> = Promise.resolve();
  return {
    async request(api, body, { timeoutMs: responseTimeoutMs = 10_000, versionMax = Infinity } = {}) {
      const range = spoken.get(api.key);
      const apiVersion = Math.min(range?.max ?? -1, api.versions.max, versionMax);
      if (range === undefined || apiVersion < Math.max(range.min, api.versions.min)) {
        throw new CommandFailure(1, `broker ${broker} supports no version of ${api.name} that this command can use`);
      }
      correlationId += 1;
      const header = { apiVersion, correlationId, clientId: CLIENT_ID };
      const reply = turn.then(() => exchange.send(api.encodeRequest(header, body), responseTimeoutMs));
      turn = reply.catch(() => undefined);
      const response = api.decodeResponse(apiVersion, await reply);
      if (response.correlationId === header.correlationId) return response.body;
      throw new CommandFailure(1, `broker ${broker} sent a response with an unexpected correlation id`);
    },
    close: () => exchange.close(),
  };
}

function openSocket(endpoint: Endpoint, timeoutMs: number, tls: ClientSecurity['tls']): Promise<Socket> {
  const broker = endpointText(endpoint);
  return new Promise((resolve, reject) => {
    const { host, port } = endpoint;
    const socket: Socket = (
      tls === undefined ? connect({ host, port }) : connectSecurely({ ...tls.options(host), port })
    ).setNoDelay();
    const timer = setTimeout(() => fail(124, `timed out after ${timeoutMs} ms`), timeoutMs);
    const onError = (error: NodeJS.ErrnoException) => fail(1, error.code ?? error.message);
    const fail = (exitCode: FailureExitCode, reason: string) => {
      clearTimeout(timer);
      socket.destroy();
      reject(new CommandFailure(exitCode, `cannot connect to broker ${broker}: ${reason}; ${NO_BROKER_HINT}`));
    };
    socket.once('error', onError);
    socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
      clearTimeout(timer);
      socket.off('error', onError);
      resolve(socket);
    });
  });
}

interface Exchange {
  send(request: Buffer, timeoutMs: number): Promise<Buffer>;
  close(): void;
}

/**
 * Sends one request frame at a time and reads its response frame. A failure closes the socket, so all later sends fail
 * too.
 */
function createExchange(socket: Socket, broker: string): Exchange {
  let received = Buffer.alloc(0);
  let waiting: { resolve: (frame: Buffer) => void; reject: (error: Error) => void } | undefined;

  function fail(reason: string, exitCode: FailureExitCode = 1): void {
    socket.destroy();
    waiting?.reject(new CommandFailure(exitCode, `broker ${broker}: ${reason}`));
    waiting = undefined;
  }

  socket.on('data', (chunk: Buffer) => {
    received = Buffer.concat([received, chunk]);
    if (received.length < SIZE_BYTES) return;
    const size = received.readInt32BE(0);
    if (size < 0 || size > RESPONSE_BYTES_MAX) return fail(`invalid response size of ${size} bytes`);
    if (received.length < SIZE_BYTES + size) return;
    const frame = received.subarray(SIZE_BYTES, SIZE_BYTES + size);
    received = received.subarray(SIZE_BYTES + size);
    waiting?.resolve(frame);
    waiting = undefined;
  });
  socket.on('error', (error: NodeJS.ErrnoException) => fail(error.code ?? error.message));
  socket.on('close', () =>
    fail('closed the connection; if it requires TLS or SASL, use --command-config or --profile'),
  );

  return {
    send: (request, timeoutMs) =>
      new Promise((resolve, reject) => {
        if (socket.destroyed) return reject(new CommandFailure(1, `broker ${broker}: the connection is closed`));
        const timer = setTimeout(() => fail(`no response within ${timeoutMs} ms`, 124), timeoutMs);
        const settled = <T>(settle: (value: T) => void) => {
          return (value: T) => {
            clearTimeout(timer);
            settle(value);
          };
        };
        waiting = { resolve: settled(resolve), reject: settled(reject) };
        const size = Buffer.alloc(SIZE_BYTES);
        size.writeInt32BE(request.length);
        socket.write(Buffer.concat([size, request]));
      }),
    close: () => void socket.destroy(),
  };
}
