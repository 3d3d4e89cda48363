import { clientSessionId, type AttachedSession } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';

/** The client connections of a server, indexed by session. */
export class ServedClients {
  readonly #clients = new Set<AttachedClient>();
  readonly #bySession = new Map<bigint, AttachedClient>();

  get sessionCount(): number {
    return this.#bySession.size;
  }

  all(): readonly AttachedClient[] {
    return [...this.#clients];
  }

  /** Returns the session's client, or undefined if it has none on this shim or has since reconnected. */
  carrying({ sessionId, attachment }: AttachedSession): AttachedClient | undefined {
    const client = this.#bySession.get(clientSessionId(sessionId));
    return client?.session?.attached?.attachment === attachment ? client : undefined;
  }

  add(client: AttachedClient): void {
    this.#clients.add(client);
  }

  /** Binds a session to a client, and closes the session's previous connection. */
  attach(client: AttachedClient, sessionId: bigint): void {
    const former = this.#bySession.get(sessionId);
    this.#bySession.set(sessionId, client);
    former?.close('session moved to another connection');
  }

  remove(client: AttachedClient): void {
    this.#clients.delete(client);
    const id = client.session?.id;
    if (id !== undefined && this.#bySession.get(id) === client) this.#bySession.delete(id);
  }
}
