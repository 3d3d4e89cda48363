import type { Duration } from './options';
import type { ApiName, ErrorName } from './protocol-names';

/**
 * Selects the requests that a fault applies to. A request must match every field that is set. A request that names
 * several topics is affected in full if one of them matches.
 */
export interface Scope {
  /** The `client.id` of the sender. */
  readonly clientId?: string;
  /** A topic that the request names. */
  readonly topic?: string;
  /** A group id that the request names. */
  readonly group?: string;
  /** Id of the broker that receives the request. */
  readonly broker?: number;
}

/** Selects the requests that a fault applies to, and optionally limits their number. */
export interface RequestScope extends Scope {
  /** Number of matching requests to affect. Default: all of them, until the fault is undone. */
  readonly times?: number;
}

/** An injected fault. It stays active until `undo` is called, its `using` block ends, or the cluster is `reset`. */
export interface Fault extends AsyncDisposable, Disposable {
  /** Ends the fault. Calling it again has no effect. */
  undo(): Promise<void>;
}

/** An injected fault that affects matching requests. */
export interface RequestFault extends Fault {
  /**
   * Waits until the fault has affected `times` requests in total (default: 1). Rejects after `timeout` (default: 10 s).
   */
  hit(times?: number, options?: { readonly timeout?: Duration }): Promise<void>;
}

/**
 * Fault injection. APIs and errors use their names in the Kafka protocol, such as `'Produce'` and
 * `'NOT_ENOUGH_REPLICAS'`.
 */
export interface Faults {
  /** Responds to matching requests with the given error, without processing them. */
  error(api: ApiName, error: ErrorName, scope?: RequestScope): Promise<RequestFault>;
  /** Processes matching requests but delays their responses. Later responses on the same connection are delayed too. */
  delay(api: ApiName, by: Duration, scope?: RequestScope): Promise<RequestFault>;
  /**
   * Processes matching requests, then closes the connection instead of sending the response, so the client cannot know
   * the outcome.
   */
  dropResponse(api: ApiName, scope?: RequestScope): Promise<RequestFault>;
  /**
   * Closes the connections that have sent a request matching the scope. Resolves to the number of closed connections.
   */
  closeConnections(scope?: Scope): Promise<number>;
  /**
   * Kills a broker (default: the first) like `kill -9`, and resolves when leadership has moved to the other brokers.
   * Undoing the fault restarts the broker.
   */
  killBroker(broker?: number): Promise<Fault>;
  /** Kills a broker (default: the first) if it is running, starts it, and waits until it has caught up. */
  restartBroker(broker?: number): Promise<void>;
  /**
   * Moves the leadership of a partition (default: partition 0) to broker `to`, or to any other ISR member. Resolves to
   * the broker id of the new leader.
   */
  moveLeader(topic: string, options?: { readonly partition?: number; readonly to?: number }): Promise<number>;
  /**
   * Removes members from a group as a session timeout does: all members, or those with the given client id. Resolves to
   * the number of removed members.
   */
  expireMember(group: string, options?: { readonly clientId?: string }): Promise<number>;
  /**
   * Simulates a full disk on one broker (default: all). Produce requests fail with KAFKA_STORAGE_ERROR; consumers are
   * unaffected.
   */
  fillDisk(broker?: number): Promise<Fault>;
}

/** What chaos mode has injected since the start or the last `reset`. */
export interface ChaosReport {
  readonly seed: number;
  /** One sentence for each of the first 1,000 faults. */
  readonly events: readonly string[];
  /** The seed, how to repeat it, and the events, for a person to read. */
  readonly text: string;
}

/** Controls chaos mode. */
export interface Chaos {
  /** Injects no more faults until the next `reset`. Resolves when every broker that chaos mode has killed is back. */
  stop(): Promise<void>;
  /**
   * Returns the seed and the injected faults. Rejects without the option `chaos`. If no report was requested, stopping
   * the cluster prints it to stderr.
   */
  report(): Promise<ChaosReport>;
}
