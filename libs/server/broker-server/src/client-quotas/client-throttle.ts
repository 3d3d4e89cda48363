import { fetch, produce, shareFetch, type ResponseInputOf } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import type { BrokerContext } from '../broker-context';
import type { ClientConnection } from '../client-connection';
import { quotaBudgets, type Budgets } from './budgets';
import { clientLimit, type ClientQuotaKey } from './client-limit';

/** Who is throttled: a connection, by who its client is and what it calls itself. */
export interface ThrottledClient {
  readonly connection: ClientConnection;
  readonly clientId: string | null;
}

/** What passed between a client and this broker. */
export interface Exchange extends ThrottledClient {
  readonly requestBytes: number;
  readonly response: object | undefined;
  /** How long nothing else could be done for it, milliseconds: without what it waited for. */
  readonly workMs: number;
}

/**
 * Keeps clients to their quotas (KIP-13, KIP-124, KIP-219, KIP-599): the answer that exceeds one tells how long to pause, and
 * whatever the connection asks meanwhile waits.
 */
export class ClientThrottle {
  readonly #budgets: Budgets;
  readonly #pausedUntilMs = new WeakMap<ClientConnection, number>();

  constructor(private readonly broker: Pick<BrokerContext, 'config' | 'platform' | 'image'>) {
    this.#budgets = quotaBudgets(broker.config.server);
  }

  /** Resolves when the connection may go on; undefined when it may at once. */
  before(api: { readonly key: number }, client: ThrottledClient): Promise<void> | undefined {
    const { connection } = client;
    // Fetches are paid for afterwards, so a new connection takes over what is owed.
    if (isFetch(api) && this.broker.image().hasClientQuotas) this.#spend('consumer_byte_rate', client, 0);
    if (!this.#pausedUntilMs.has(connection)) return undefined;
    const leftMs = this.#pauseMs(connection);
    if (leftMs > 0) return new Promise((resolve) => this.broker.platform.timers.after(leftMs, resolve));
    this.#pausedUntilMs.delete(connection);
    return undefined;
  }

  /** How long a client is to pause after this, milliseconds. */
  after(api: { readonly key: number }, exchange: Exchange): number {
    if (!this.broker.image().hasClientQuotas) return 0;
    this.#spend('request_percentage', exchange, exchange.workMs / 10);
    if (api.key === produce.key) this.#spend('producer_byte_rate', exchange, exchange.requestBytes);
    if (isFetch(api)) this.#spend('consumer_byte_rate', exchange, recordBytes(exchange.response));
    return this.#pauseMs(exchange.connection);
  }

  /**
   * Counts partitions that a client wants made or deleted. Where `isStrict`, THROTTLING_QUOTA_EXCEEDED for whoever had exceeded its
   * quota before; others are served, and pause.
   */
  mutate(client: ThrottledClient, partitions: number, isStrict: boolean): Result<void> {
    if (isStrict && this.#spend('controller_mutation_rate', client, 0) > 0)
      return failure('THROTTLING_QUOTA_EXCEEDED', 'The throttling quota has been exceeded.');
    this.#spend('controller_mutation_rate', client, partitions, !isStrict);
    return success(undefined);
  }

  #spend(key: ClientQuotaKey, { connection, clientId }: ThrottledClient, amount: number, pauses = true): number {
    const user = connection.principal.slice(connection.principal.indexOf(':') + 1);
    const limit = clientLimit(this.broker.image(), { user, clientId: clientId ?? '' }, key);
    if (limit === undefined) return 0;
    const nowMs = this.broker.platform.clock.monotonicMs();
    const pauseMs = this.#budgets.spend(limit, amount, nowMs);
    const before = this.#pausedUntilMs.get(connection) ?? 0;
    if (pauses && pauseMs > 0) this.#pausedUntilMs.set(connection, Math.max(before, nowMs + pauseMs));
    return pauseMs;
  }

  #pauseMs(connection: ClientConnection): number {
    const untilMs = this.#pausedUntilMs.get(connection);
    return untilMs === undefined ? 0 : Math.max(0, Math.ceil(untilMs - this.broker.platform.clock.monotonicMs()));
  }
}

function isFetch({ key }: { readonly key: number }): boolean {
  return key === fetch.key || key === shareFetch.key;
}

function recordBytes(response: object | undefined): number {
  const { responses = [] } = (response ?? {}) as Partial<ResponseInputOf<typeof fetch>>;
  let sum = 0;
  for (const { partitions } of responses) for (const { records } of partitions) sum += records?.length ?? 0;
  return sum;
}
