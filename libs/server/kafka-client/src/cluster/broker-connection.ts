import { MalformedInput } from '@milena/bytes';
import {
  apiVersions,
  metadata,
  saslAuthenticate,
  saslHandshake,
  type Api,
  type Fields,
  type Message,
  type MessageInput,
} from '@milena/kafka-protocol';
import { endpointText, failure, success, type Endpoint, type ErrorName, type Result } from '@milena/model';
import { SerialQueue, type PacketConnection, type PacketConnector, type Platform } from '@milena/platform';
import { responseResult } from '../response-result';
import { authenticate, type SaslCredentials } from './authenticate';

const REQUEST_TIMEOUT_MS = 10_000;
/** The part of a SASL session's lifetime after which the next request re-authenticates, as in the Java client. */
const SESSION_SHARE = 0.85;
/** An element of a few bytes takes a hundred in the heap. This allows the metadata of 500,000 partitions. */
const RESPONSE_LIMIT = { name: 'response', elementsMax: 4_000_000 };
/** A mirror link connects to every broker that its source lists. */
const BROKERS_MAX = 1_000;
const CLUSTER_ID_CHARACTERS_MAX = 64;

export interface ConnectionOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'compressor'>;
  /** Opens the sockets, with TLS if the listener requires it. */
  readonly connector: PacketConnector;
  readonly clientId: string;
  readonly sasl: SaslCredentials | undefined;
  /** If set, a connection to a broker of another cluster fails with INCONSISTENT_CLUSTER_ID before its first request. */
  readonly clusterId?: string;
  /** Time to wait for a connection, and for the responses that any broker gives at once, such as Metadata. */
  readonly connectTimeoutMs: number;
}

export interface RequestOptions {
  /** Time to wait for the response, after which the connection is closed. Default: 10 s. */
  readonly timeoutMs?: number;
  /** Highest API version to use, for APIs whose later versions have different semantics. */
  readonly versionMax?: number;
}

type Failed = ReturnType<typeof failure>;

/**
 * A connection to one broker. It negotiates API versions, authenticates, and re-authenticates before its SASL session
 * expires (KIP-368). One request is in flight at a time; others wait in order.
 *
 * A failure of the connection has `about.broker`, and a failed authentication `about.user`. Either closes the
 * connection, and all later requests fail in the same way.
 */
export class BrokerConnection {
  /** Resolves when the connection is ready for requests, or has failed. */
  readonly opened: Promise<Result<void>>;
  readonly #broker: string;
  readonly #socket: PacketConnection;
  readonly #versions = new Map<number, { readonly minVersion: number; readonly maxVersion: number }>();
  readonly #requests = new SerialQueue();
  #onEvent: ((event: Result<Buffer>) => void) | undefined;
  #isConnected = false;
  #closed: Failed | undefined;
  #correlationId = 0;
  #reauthenticateAtMs = Infinity;

  constructor(
    endpoint: Endpoint,
    private readonly options: ConnectionOptions,
  ) {
    this.#broker = endpointText(endpoint);
    this.#socket = options.connector.connect(endpoint, {
      onOpen: () => {
        this.#isConnected = true;
        this.#deliver(Buffer.alloc(0));
      },
      onPacket: (packet) => this.#deliver(packet),
      onClosed: (reason) => {
        const detail = reason === 'closed' ? '' : ` (${reason})`;
        this.#fail('NETWORK_EXCEPTION', this.#isConnected ? `closed the connection${detail}` : reason);
      },
    });
    this.opened = this.#open();
  }

  get isClosed(): boolean {
    return this.#closed !== undefined;
  }

  /** Whether the broker supports a version of an API. Requires that `opened` has succeeded. */
  supports(api: Pick<Api, 'key'>, version: number): boolean {
    return (this.#versions.get(api.key)?.maxVersion ?? -1) >= version;
  }

  /** Sends a request with the highest API version that both sides support. The response's error codes are not read. */
  request<Q extends Fields, S extends Fields>(
    api: Api<Q, S>,
    body: MessageInput<Q>,
    options: RequestOptions = {},
  ): Promise<Result<Message<S>>> {
    return this.#inTurn(() => this.#request(api, body, options));
  }

  /**
   * Sends a request that has no response: Produce with acks=0. An ApiVersions request follows it, so that the broker has
   * read it when this resolves. If the broker rejects the request, it closes the connection, and the result is success.
   */
  sendOneWay<Q extends Fields, S extends Fields>(
    api: Api<Q, S>,
    body: MessageInput<Q>,
    options: RequestOptions,
  ): Promise<Result<void>> {
    return this.#inTurn(async () => {
      const version = this.#versionOf(api, options);
      if (!version.ok) return version;
      this.#send(api, version.value, body);
      const read = await this.#exchange(apiVersions, 0, {}, options);
      if (!read.ok) this.close();
      return success(undefined);
    });
  }

  /** Closes the connection. Requests in flight fail with NETWORK_EXCEPTION and `reason`. */
  close(reason = 'the connection is closed'): void {
    this.#fail('NETWORK_EXCEPTION', reason);
  }

  async #open(): Promise<Result<void>> {
    const timeoutMs = this.options.connectTimeoutMs;
    const connected = await this.#nextEvent(timeoutMs);
    if (!connected.ok) return connected;
    // Every broker supports version 0, and later versions add nothing that this client uses.
    const response = await this.#exchange(apiVersions, 0, {}, { timeoutMs });
    if (!response.ok) return response;
    for (const range of response.value.apiKeys) this.#versions.set(range.apiKey, range);
    const authenticated = await this.#authenticate();
    return authenticated.ok ? this.#verifyCluster() : authenticated;
  }

  async #verifyCluster(): Promise<Result<void>> {
    const { clusterId, connectTimeoutMs: timeoutMs } = this.options;
    if (clusterId === undefined) return success(undefined);
    const response = await this.#request(metadata, { topics: [] }, { timeoutMs });
    if (response.ok && response.value.clusterId === clusterId) return success(undefined);
    const actual = response.ok ? (response.value.clusterId ?? 'without an id').slice(0, CLUSTER_ID_CHARACTERS_MAX) : '';
    const failed = response.ok
      ? this.#failure('INCONSISTENT_CLUSTER_ID', `belongs to cluster ${actual}, not to cluster ${clusterId}`)
      : response;
    this.#close(failed);
    return failed;
  }

  async #authenticate(): Promise<Result<void>> {
    const { sasl, platform } = this.options;
    if (sasl === undefined) return success(undefined);
    const startMs = platform.clock.monotonicMs();
    const send = async (message: string): Promise<Result<string>> => {
      const response = await this.#request(saslAuthenticate, { authBytes: Buffer.from(message) }, {});
      const reply = response.ok ? responseResult(response.value) : response;
      if (!reply.ok) return reply;
      this.#reauthenticateAtMs = startMs + (reply.value.sessionLifetimeMs || Infinity) * SESSION_SHARE;
      return success(reply.value.authBytes.toString());
    };
    const response = await this.#request(saslHandshake, { mechanism: sasl.mechanism }, {});
    const handshake = response.ok ? responseResult(response.value) : response;
    const outcome = handshake.ok ? await authenticate(sasl, platform.random, send) : handshake;
    if (outcome.ok) return success(undefined);
    if (this.#closed !== undefined) return this.#closed;
    const rejected = failure(outcome.error.code, outcome.error.message, { about: { user: sasl.username } });
    this.#close(rejected);
    return rejected;
  }

  #inTurn<T>(work: () => Promise<Result<T>>): Promise<Result<T>> {
    return this.#requests.run(async () => {
      const opened = await this.opened;
      if (!opened.ok) return opened;
      if (this.#closed !== undefined) return this.#closed;
      if (this.options.platform.clock.monotonicMs() < this.#reauthenticateAtMs) return work();
      const authenticated = await this.#authenticate();
      return authenticated.ok ? work() : authenticated;
    });
  }

  async #request<Q extends Fields, S extends Fields>(api: Api<Q, S>, body: MessageInput<Q>, options: RequestOptions) {
    const version = this.#versionOf(api, options);
    return version.ok ? this.#exchange(api, version.value, body, options) : version;
  }

  #versionOf(api: Pick<Api, 'key' | 'name' | 'versions'>, { versionMax = Infinity }: RequestOptions): Result<number> {
    const { minVersion = 0, maxVersion = -1 } = this.#versions.get(api.key) ?? {};
    const version = Math.min(maxVersion, api.versions.max, versionMax);
    if (version >= Math.max(minVersion, api.versions.min)) return success(version);
    const message = `broker ${this.#broker} supports no version of ${api.name} that this client can use`;
    return failure('UNSUPPORTED_VERSION', message, { about: { broker: this.#broker } });
  }

  #send<Q extends Fields, S extends Fields>(api: Api<Q, S>, apiVersion: number, body: MessageInput<Q>): void {
    this.#correlationId = (this.#correlationId + 1) % 2 ** 31;
    const header = { apiVersion, correlationId: this.#correlationId, clientId: this.options.clientId };
    this.#socket.send(api.encodeRequest(header, body));
  }

  async #exchange<Q extends Fields, S extends Fields>(
    api: Api<Q, S>,
    version: number,
    body: MessageInput<Q>,
    { timeoutMs = REQUEST_TIMEOUT_MS }: RequestOptions,
  ): Promise<Result<Message<S>>> {
    if (this.#closed !== undefined) return this.#closed;
    this.#send(api, version, body);
    const frame = await this.#nextEvent(timeoutMs);
    if (!frame.ok) return frame;
    let problem = 'sent a response with an unexpected correlation id';
    try {
      const response = api.decodeResponse(version, frame.value, RESPONSE_LIMIT);
      const { brokers = [] } = response.body as { readonly brokers?: readonly unknown[] };
      if (brokers.length > BROKERS_MAX) problem = `lists ${brokers.length} brokers, and the limit is ${BROKERS_MAX}`;
      else if (response.correlationId === this.#correlationId) return success(response.body);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      problem = `sent a malformed ${api.name} response: ${error.message}`;
    }
    const failed = this.#failure('UNKNOWN_SERVER_ERROR', problem);
    this.#close(failed);
    return failed;
  }

  /** Waits until the socket opens, delivers a packet or closes. */
  #nextEvent(timeoutMs: number): Promise<Result<Buffer>> {
    return new Promise((resolve) => {
      const timer = this.options.platform.timers.after(timeoutMs, () =>
        this.#fail('REQUEST_TIMED_OUT', `no response within ${timeoutMs} ms`),
      );
      this.#onEvent = (event) => {
        timer.cancel();
        this.#onEvent = undefined;
        resolve(event);
      };
    });
  }

  #deliver(packet: Buffer): void {
    if (this.#onEvent === undefined) this.#fail('UNKNOWN_SERVER_ERROR', 'sent a response without a request');
    else this.#onEvent(success(packet));
  }

  #fail(code: ErrorName, reason: string): void {
    this.#close(this.#failure(code, reason));
  }

  #failure(code: ErrorName, reason: string): Failed {
    const broker = this.#broker;
    const message = `${this.#isConnected ? '' : 'cannot connect to '}broker ${broker}: ${reason}`;
    return failure(code, message, { about: { broker } });
  }

  /** Closes the connection, and retains the first failure, which is the cause of any later one. */
  #close(failed: Failed): void {
    if (this.#closed !== undefined) return;
    this.#closed = failed;
    this.#socket.close();
    this.#onEvent?.(failed);
  }
}
