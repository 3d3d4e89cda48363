import type { Duration } from './options';
import type { ApiName, ErrorName } from './protocol-names';

/** Which requests are meant: those that fit all that is given. One that names the topic among others is meant as a whole. */
export interface Scope {
  readonly clientId?: string;
  readonly topic?: string;
  readonly group?: string;
  readonly broker?: number;
}

/** A scope with an end. */
export interface RequestScope extends Scope {
  /** Only the next so many requests; all, until the fault is undone, by default. */
  readonly times?: number;
}

/** Something that is wrong until it is undone: by `undo`, at the end of a `using` block, or by `reset`. */
export interface Fault extends AsyncDisposable, Disposable {
  undo(): Promise<void>;
}

/** A fault of requests. */
export interface RequestFault extends Fault {
  /** Waits until it has befallen so many requests, one by default. */
  hit(times?: number, options?: { readonly timeout?: Duration }): Promise<void>;
}

/** What can be made to go wrong. APIs and errors have the names of Kafka's protocol: `'Produce'`, `'NOT_ENOUGH_REPLICAS'`. */
export interface Faults {
  /** Requests are not carried out, and answered with the error. */
  error(api: ApiName, error: ErrorName, scope?: RequestScope): Promise<RequestFault>;
  /** Requests are carried out and answered late, as is all that follows them on their connection. */
  delay(api: ApiName, by: Duration, scope?: RequestScope): Promise<RequestFault>;
  /** Requests are carried out, and the connection closes in place of their answer: the client cannot know that they were. */
  dropAnswer(api: ApiName, scope?: RequestScope): Promise<RequestFault>;
  /** Breaks the connections that have sent a request of the scope; resolves to their number. */
  closeConnections(scope?: Scope): Promise<number>;
  /** Ends a broker, the first by default, as `kill -9` does; resolves when others lead in its place. Undone, it starts again. */
  killBroker(broker?: number): Promise<Fault>;
  /** Kills a broker if it runs, starts it, and waits until it has caught up. */
  restartBroker(broker?: number): Promise<void>;
  /** Has another replica lead a partition, the first by default; resolves to its broker. */
  moveLeader(topic: string, options?: { readonly partition?: number; readonly to?: number }): Promise<number>;
  /** Takes members out of their group as the end of their session does: all, or those of a client id. Resolves to their number. */
  expireMember(group: string, options?: { readonly clientId?: string }): Promise<number>;
  /** Producers are refused with KAFKA_STORAGE_ERROR, by one broker or all; consumers go on. */
  fillDisk(broker?: number): Promise<Fault>;
}
