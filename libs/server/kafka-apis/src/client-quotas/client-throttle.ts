import { fetch, produce, shareFetch, type ResponseInputOf } from '@milena/kafka-protocol';
import { failure, success, type Result } from '@milena/model';
import { clientLimit, quotaBudgets, type Budgets, type ClientQuotaKey } from '@milena/security';
import type { NodeContext } from '../broker-context';
import type { ClientConnection } from '../client-connection';

/** What a connection may waste of other threads' time without any quota being set, milliseconds a second. */
const WASTED_MS_PER_SECOND = 10;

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
  /** Apart, so that many connections do not make the budgets of quotas be forgotten. */
  readonly #wasted: Budgets;
  readonly #pausedUntilMs = new WeakMap<ClientConnection, number>();

  constructor(private readonly broker: Pick<NodeContext, 'config' | 'platform' | 'image'>) {
    this.#budgets = quotaBudgets(broker.config.server);
    this.#wasted = quotaBudgets(broker.config.server);
  }

  /** Resolves when the connection may go on; undefined when it may at once. */
  before(api: { readonly key: number }, client: ThrottledClient): Promise<void> | undefined {
    const { connection } = client;
    // One request can cost much, and is paid for afterwards: so a new connection takes over what is owed.
    const owed = isFetch(api) ? 'consumer_byte_rate' : api.key === produce.key ? 'request_percentage' : undefined;
    if (owed !== undefined && this.broker.image().hasClientQuotas) this.#spend(owed, client, 0);
    if (!this.#pausedUntilMs.has(connection)) return undefined;
    const leftMs = this.#pauseMs(connection);
    if (leftMs > 0) return new Promise((resolve) => this.broker.platform.timers.after(leftMs, resolve));
    this.#pausedUntilMs.delete(connection);
    return undefined;
  }

  /** How long a client is to pause after this, milliseconds. */
  after(api: { readonly key: number }, exchange: Exchange): number {
    if (!this.broker.image().hasClientQuotas) return this.#pauseMs(exchange.connection);
    this.#spend('request_percentage', exchange, exchange.workMs / 10);
    if (api.key === produce.key) this.#spend('producer_byte_rate', exchange, exchange.requestBytes);
    if (isFetch(api)) this.#spend('consumer_byte_rate', exchange, recordBytes(exchange.response));
    return this.#pauseMs(exchange.connection);
  }

  /**
   * Counts milliseconds that other threads worked for a request as those of the event loop are counted. Where they were wasted on
   * a batch that could not be read, as on a bomb, the connection pays for them even without a quota.
   */
  workedElsewhere(client: ThrottledClient, workMs: number, isWasted: boolean): void {
    this.#spend('request_percentage', client, workMs / 10);
    if (!isWasted) return;
    const { connection } = client;
    const limit = { perSecond: WASTED_MS_PER_SECOND, sharedBy: `${connection.listenerName} ${connection.id}` };
    this.#pause(connection, this.#wasted.spend(limit, workMs, this.broker.platform.clock.monotonicMs()));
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

  /**
   * Charges the partitions of an automatically created topic; false if the quota was exceeded before. As in Kafka, the connection is
   * not paused, because it also carries the records of existing topics.
   */
  admitAutoCreation(client: ThrottledClient, partitions: number): boolean {
    if (this.#spend('controller_mutation_rate', client, 0, false) > 0) return false;
    this.#spend('controller_mutation_rate', client, partitions, false);
    return true;
  }

  #spend(key: ClientQuotaKey, { connection, clientId }: ThrottledClient, amount: number, pauses = true): number {
    const user = connection.principal.slice(connection.principal.indexOf(':') + 1);
    const limit = clientLimit(this.broker.image(), { user, clientId: clientId ?? '' }, key);
    if (limit === undefined) return 0;
    const pauseMs = this.#budgets.spend(limit, amount, this.broker.platform.clock.monotonicMs());
    if (pauses) this.#pause(connection, pauseMs);
    return pauseMs;
  }

  #pause(connection: ClientConnection, ms: number): void {
    if (ms <= this.#pauseMs(connection)) return;
    this.#pausedUntilMs.set(connection, this.broker.platform.clock.monotonicMs() + ms);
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
