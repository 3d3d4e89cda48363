import { findCoordinator } from '@milena/kafka-protocol';
import {
  endpointText,
  errorInfo,
  exponentialBackoffMs,
  success,
  type Endpoint,
  type ErrorName,
  type Failure,
  type Result,
} from '@milena/model';
import { pause } from '@milena/platform';
import { CANCELLED, unlessAborted } from './cancellation';
import type { BrokerConnection, ConnectionOptions } from './cluster/broker-connection';
import { ConnectionPool, type Lane } from './cluster/connection-pool';
import { MetadataCache } from './cluster/metadata-cache';
import { responseResult } from './response-result';

const BACKOFF = { initialMs: 50, maxMs: 500 };
/** Errors that mean that the cluster or the topic is gone if they persist. Waiting for those would never end. */
const GONE: readonly ErrorName[] = ['BROKER_NOT_AVAILABLE', 'UNKNOWN_TOPIC_OR_PARTITION'];
const GONE_AFTER_MS = 10_000;
/** Interval at which the client checks that the broker of a request in flight is still in the cluster. */
const WATCH_INTERVAL_MS = 1_000;
const GROUP_KEY_TYPE = 0;

export interface KafkaClientOptions extends ConnectionOptions {
  /** Brokers to try beside those of the latest Metadata response. A function is called whenever a broker is chosen. */
  readonly bootstrap: readonly Endpoint[] | (() => readonly Endpoint[]);
  /** Time for which an operation is retried after retriable errors. With Infinity, it waits for offline partitions. */
  readonly retryMs: number;
  /** Called with the failure before each retry. */
  readonly onRetry: (failure: Failure) => void;
}

interface RetryOptions {
  /** Ends the operation at once, with an unknown outcome. */
  readonly signal?: AbortSignal;
  /** Overrides `retryMs` of the client. */
  readonly retryMs?: number;
}

/** The broker that coordinates a group. */
interface Coordinator {
  readonly nodeId: number;
  readonly endpoint: Endpoint;
}

/** A client of one cluster: its connections, metadata and retries. `Producer`, `Fetcher` and groups build on it. */
export class KafkaClient {
  readonly pool: ConnectionPool;
  readonly metadata: MetadataCache;
  readonly #closing = new AbortController();
  readonly #coordinators = new Map<string, Coordinator>();

  constructor(readonly options: KafkaClientOptions) {
    const { bootstrap } = options;
    this.pool = new ConnectionPool(typeof bootstrap === 'function' ? bootstrap : () => bootstrap, options, this.closed);
    this.metadata = new MetadataCache(this.pool, options.platform, this.closed);
  }

  /** Aborts when the client is closed. */
  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /**
   * Repeats `attempt` with backoff while it fails with a retriable error, and returns its last result. It gives up after
   * `retryMs`, or when no broker has been reachable or the topic has been unknown for 10 s.
   */
  async retry<T>(attempt: () => Promise<Result<T>>, options: RetryOptions = {}): Promise<Result<T>> {
    const { signal = this.closed, retryMs = this.options.retryMs } = options;
    const { clock, timers } = this.options.platform;
    const startMs = clock.monotonicMs();
    let goneSinceMs = Infinity;
    for (let retries = 0; ; retries += 1) {
      const result = await unlessAborted(signal, attempt);
      if (result.ok) return result;
      if (signal.aborted || this.closed.aborted) return CANCELLED;
      const nowMs = clock.monotonicMs();
      const isGone = GONE.includes(result.error.code);
      goneSinceMs = isGone ? Math.min(goneSinceMs, nowMs) : Infinity;
      const isRetriable = isGone || errorInfo(result.error.code).retriable;
      if (!isRetriable || nowMs - startMs >= retryMs || nowMs - goneSinceMs >= GONE_AFTER_MS) return result;
      this.options.onRetry(result.error);
      this.pool.rotate();
      await pause(timers, exponentialBackoffMs(BACKOFF, retries), signal);
    }
  }

  /**
   * Calls `use` with a connection to a leader or a coordinator. While that takes long, the client refreshes its metadata,
   * and closes the connection if the cluster has fenced the broker. So a hung broker holds up a request for about a
   * broker session, while a slow network or a quota may use the whole timeout of the request.
   */
  async withBroker<T>(
    endpoint: Endpoint,
    lane: Lane,
    use: (connection: BrokerConnection) => Promise<Result<T>>,
  ): Promise<Result<T>> {
    const { timers } = this.options.platform;
    const connection = this.pool.connection(endpoint, lane);
    let isDone = false;
    const watch = async (): Promise<void> => {
      this.pool.suspect(endpoint);
      const refreshed = await this.metadata.refresh();
      if (isDone) return;
      const isListed = [...this.pool.brokers.values()].some((each) => endpointText(each) === endpointText(endpoint));
      if (refreshed.ok && !isListed) connection.close('does not respond, and is no longer in the cluster metadata');
      else timer = timers.after(WATCH_INTERVAL_MS, () => void watch());
    };
    let timer = timers.after(WATCH_INTERVAL_MS, () => void watch());
    try {
      const result = await use(connection);
      if (!result.ok && connection.isClosed) this.pool.suspect(endpoint);
      return result;
    } finally {
      isDone = true;
      timer.cancel();
    }
  }

  /** Calls `send` with the coordinator of a group. After a retriable error it finds the coordinator again, and retries. */
  callCoordinator<T>(
    groupId: string,
    send: (coordinator: Coordinator) => Promise<Result<T>>,
    options: RetryOptions = {},
  ): Promise<Result<T>> {
    return this.retry(async () => {
      const coordinator = await this.#coordinator(groupId);
      if (!coordinator.ok) return coordinator;
      // A cancelled request must not follow the caller's next one.
      if (options.signal?.aborted === true) return CANCELLED;
      const result = await send(coordinator.value);
      if (!result.ok && errorInfo(result.error.code).retriable) this.#coordinators.delete(groupId);
      return result;
    }, options);
  }

  /** Closes all connections. Operations in progress fail. */
  close(): void {
    this.#closing.abort();
  }

  async #coordinator(groupId: string): Promise<Result<Coordinator>> {
    const cached = this.#coordinators.get(groupId);
    if (cached !== undefined) return success(cached);
    const body = { key: groupId, keyType: GROUP_KEY_TYPE, coordinatorKeys: [groupId] };
    const response = await this.pool.requestAny(findCoordinator, body);
    const found = response.ok ? responseResult(response.value.coordinators[0] ?? response.value) : response;
    if (!found.ok) return found;
    const { nodeId, host, port } = found.value;
    const coordinator = { nodeId, endpoint: { host, port } };
    this.#coordinators.set(groupId, coordinator);
    return success(coordinator);
  }
}
