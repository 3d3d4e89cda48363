import type { Api, Fields, Message, MessageInput } from '@milena/kafka-protocol';
import { endpointText, failure, success, type Endpoint, type ErrorName, type Result } from '@milena/model';
import { CANCELLED } from '../cancellation';
import { BrokerConnection, type ConnectionOptions } from './broker-connection';

/**
 * A broker responds to the requests of a connection in order, so each kind of request that may wait has its own
 * connection. Requests without a lane share one.
 */
export type Lane = 'shared' | 'fetch' | 'offsets' | 'produce' | 'group' | 'mirror-fetch' | 'mirror-offsets';

/** Five lanes to each broker of the largest cluster. A cluster can name new addresses without closing the old ones. */
const CONNECTIONS_MAX = 5_000;
const UNREACHABLE: readonly ErrorName[] = ['NETWORK_EXCEPTION', 'REQUEST_TIMED_OUT'];

/** The connections of a client, opened on demand, and the choice of a broker for requests that any broker serves. */
export class ConnectionPool {
  /** The live brokers of the latest Metadata response, by id. */
  brokers: ReadonlyMap<number, Endpoint> = new Map();
  readonly #connections = new Map<string, BrokerConnection>();
  /** Addresses of brokers that have failed or are slow to respond. They are tried last. */
  readonly #suspects = new Set<string>();
  #rotation = 0;

  constructor(
    private readonly bootstrap: () => readonly Endpoint[],
    private readonly options: ConnectionOptions,
    private readonly closed: AbortSignal,
  ) {
    closed.addEventListener('abort', () => {
      for (const connection of this.#connections.values()) connection.close();
    });
  }

  /** Returns the connection to a broker, and opens a new one if the last one is closed. */
  connection(endpoint: Endpoint, lane: Lane = 'shared'): BrokerConnection {
    const key = `${lane} ${endpointText(endpoint)}`;
    const known = this.#connections.get(key);
    if (known?.isClosed === false) return known;
    for (const [other, { isClosed }] of this.#connections) if (isClosed) this.#connections.delete(other);
    const [oldest] = this.#connections.values();
    if (this.#connections.size >= CONNECTIONS_MAX) oldest?.close(`the client has ${CONNECTIONS_MAX} connections`);
    const connection = new BrokerConnection(endpoint, this.options);
    this.#connections.set(key, connection);
    if (this.closed.aborted) connection.close();
    return connection;
  }

  /** Connects to the first reachable broker, and returns its address. Otherwise returns a failure. */
  connect(): Promise<Result<Endpoint>> {
    return this.#tryEach(async (endpoint) => {
      const opened = await this.connection(endpoint).opened;
      return opened.ok ? success(endpoint) : opened;
    });
  }

  /** Sends a request to the first broker that responds. Fails with BROKER_NOT_AVAILABLE if none is reachable. */
  async requestAny<Q extends Fields, S extends Fields>(
    api: Api<Q, S>,
    body: MessageInput<Q>,
  ): Promise<Result<Message<S>>> {
    const timeoutMs = this.options.connectTimeoutMs;
    const response = await this.#tryEach((endpoint) => this.connection(endpoint).request(api, body, { timeoutMs }));
    if (response.ok || !UNREACHABLE.includes(response.error.code)) return response;
    return { ok: false, error: { ...response.error, code: 'BROKER_NOT_AVAILABLE' } };
  }

  /** Makes `requestAny` try this broker last, until it responds there. */
  suspect(endpoint: Endpoint): void {
    this.#suspects.add(endpointText(endpoint));
  }

  /** Makes `requestAny` begin with a random broker. The current one may be isolated, and report old metadata. */
  rotate(): void {
    this.#rotation = this.options.platform.random.uint32();
  }

  /** Makes `requestAny` begin with the broker after the current one, which is slow to respond. */
  skip(): void {
    this.#rotation += 1;
  }

  async #tryEach<T>(attempt: (endpoint: Endpoint) => Promise<Result<T>>): Promise<Result<T>> {
    let result: Result<T> = failure('BROKER_NOT_AVAILABLE', 'no broker is available');
    // A wrong password or cluster id at one address explains more than that the next address is unreachable.
    let rejection: Result<T> | undefined;
    for (const endpoint of this.#candidates()) {
      if (this.closed.aborted) return CANCELLED;
      result = await attempt(endpoint);
      if (result.ok) {
        this.#suspects.delete(endpointText(endpoint));
        return result;
      }
      if (!UNREACHABLE.includes(result.error.code)) rejection = result;
      this.suspect(endpoint);
    }
    return rejection ?? result;
  }

  #candidates(): readonly Endpoint[] {
    const byAddress = new Map(
      [...this.bootstrap(), ...this.brokers.values()].map((each) => [endpointText(each), each]),
    );
    for (const address of this.#suspects) if (!byAddress.has(address)) this.#suspects.delete(address);
    const all = [...byAddress.values()];
    const first = this.#rotation % all.length;
    const rank = (endpoint: Endpoint) => Number(this.#suspects.has(endpointText(endpoint)));
    return [...all.slice(first), ...all.slice(0, first)].sort((left, right) => rank(left) - rank(right));
  }
}
