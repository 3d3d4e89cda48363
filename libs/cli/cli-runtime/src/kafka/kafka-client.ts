import {
  BrokerConnection,
  KafkaClient as Client,
  type ConnectionOptions,
  type KafkaClientOptions,
  type RequestOptions,
} from '@milena/kafka-client';
import type { Api, Fields, Message, MessageInput } from '@milena/kafka-protocol';
import type { Endpoint } from '@milena/model';
import { createPacketConnector } from '@milena/packet-sockets';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform, scramHashes } from '@milena/platform-node';
import { throwOnTlsMismatch } from '../connection/tls-mismatch';
import { bootstrapEndpoints } from './bootstrap-endpoints';
import { clientSecurity, type ClientSecurity, type CommandConfig } from './client-security';
import { valueOrThrow } from './kafka-failure';

const CONNECT_TIMEOUT_MS = 5_000;
/** Long enough for __consumer_offsets to be created on first use, or for a new coordinator to load its groups. */
const RETRY_MS = 15_000;
/** Above the largest batch that a broker accepts by default, and below what a TLS alert looks like as a length. */
const RESPONSE_BYTES_MAX = 256 * 1024 * 1024;

/** A connection to one broker, as commands use it: a failure throws a CommandFailure. */
export interface KafkaClient {
  /** Sends a request with the highest API version that both sides support. */
  request<Q extends Fields, S extends Fields>(
    api: Api<Q, S>,
    body: MessageInput<Q>,
    options?: RequestOptions,
  ): Promise<Message<S>>;
  close(): void;
}

/** The Kafka client of a command. */
export type CommandClient = Client & {
  /** Connects to the first reachable bootstrap server, and returns it. Throws a CommandFailure if none is. */
  connectToBootstrapServer(): Promise<Endpoint>;
};

/** Creates the client of a command, without connecting. Throws a CommandFailure if the options are invalid. */
export function createKafkaClient(
  options: CommandConfig & { readonly bootstrapServer: string },
  overrides: Partial<Pick<KafkaClientOptions, 'clientId' | 'retryMs' | 'onRetry'>> = {},
): CommandClient {
  const security = clientSecurity(options);
  const bootstrap = bootstrapEndpoints(options.bootstrapServer);
  const client = new Client({
    ...connectionOptions(security, CONNECT_TIMEOUT_MS),
    bootstrap,
    retryMs: RETRY_MS,
    onRetry: () => undefined,
    ...overrides,
  });
  async function connectToBootstrapServer(): Promise<Endpoint> {
    const connected = await client.pool.connect();
    if (!connected.ok && connected.error.code === 'NETWORK_EXCEPTION' && !client.closed.aborted)
      await throwOnTlsMismatch('broker', bootstrap, security);
    return valueOrThrow('cluster', connected);
  }
  return Object.assign(client, { connectToBootstrapServer });
}

/** Connects to a broker, negotiates API versions, and authenticates if SASL is configured. */
export function connectToBroker(
  endpoint: Endpoint,
  timeoutMs = CONNECT_TIMEOUT_MS,
  security: ClientSecurity = {},
): Promise<KafkaClient> {
  return whenOpened(new BrokerConnection(endpoint, connectionOptions(security, timeoutMs)));
}

/** Waits until a connection is ready. Throws a CommandFailure if it fails. */
export async function whenOpened(connection: BrokerConnection): Promise<KafkaClient> {
  valueOrThrow('cluster', await connection.opened);
  return {
    request: async (api, body, options) => valueOrThrow('cluster', await connection.request(api, body, options)),
    close: () => connection.close(),
  };
}

function connectionOptions({ tls, sasl }: ClientSecurity, connectTimeoutMs: number): ConnectionOptions {
  return {
    platform: createNodePlatform({ logger: silentLogger, tracer: noTracer, meter: noMeter }),
    connector: createPacketConnector({ packetBytesMax: RESPONSE_BYTES_MAX, tls: tls?.options }),
    clientId: 'milena-cli',
    sasl: sasl && { ...sasl, scramHashes },
    connectTimeoutMs,
  };
}
