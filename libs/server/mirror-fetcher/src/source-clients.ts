import { KafkaClient } from '@milena/kafka-client';
import type { MirrorConnection, MirrorLink } from '@milena/metadata';
import { failure, type Result, type Uuid } from '@milena/model';
import type { Platform, Timer } from '@milena/platform';
import { decryptSecrets, encryptSecrets } from './secret-encryption';
import type { SourceAccess } from './source-access';

/** The client id that the source sees, and by which its operators can set a quota. */
const CLIENT_ID = 'milena-mirror';
const CONNECT_TIMEOUT_MS = 10_000;
/** Default time for which `KafkaClient.retry` repeats an operation. */
const RETRY_MS = 5_000;
const UNUSED_MS_MAX = 60_000;

export interface SourceClientsOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'compressor'>;
  readonly nodeId: number;
  /** Undefined on a broker that cannot open connections to other clusters. */
  readonly access: SourceAccess | undefined;
}

interface SharedClient {
  readonly client: KafkaClient;
  link: MirrorLink;
  users: number;
  expiry: Timer | undefined;
}

/** A broker's Kafka clients of source clusters: one per link in use, shared by all that work on the link. */
export class SourceClients {
  readonly #shared = new Map<Uuid, SharedClient>();
  readonly #probes = new Set<KafkaClient>();
  #isClosed = false;

  constructor(private readonly options: SourceClientsOptions) {}

  /**
   * Calls `work` with the client of a link. A connection to another cluster than the link's fails with
   * INCONSISTENT_CLUSTER_ID. The client is closed, which aborts `client.closed` and fails its requests, when the link is
   * deleted or its connection settings change, and after a minute without a user. `work` must not close or retain it.
   */
  async use<T>(link: MirrorLink, work: (client: KafkaClient) => Promise<Result<T>>): Promise<Result<T>> {
    let shared = this.#current(link);
    if (shared === undefined) {
      const connection = await this.#decrypt(link.settings.connection);
      if (!connection.ok) return connection;
      shared = this.#current(link) ?? this.#share(link, connection.value);
    }
    if (shared === undefined) return this.#unavailable();
    shared.expiry?.cancel();
    shared.users += 1;
    try {
      return await work(shared.client);
    } finally {
      shared.users -= 1;
      if (shared.users === 0 && !shared.client.closed.aborted)
        shared.expiry = this.options.platform.timers.after(UNUSED_MS_MAX, () => this.#close(shared));
    }
  }

  /** Calls `work` with a temporary client that accepts any cluster id, to test settings before a link has them. */
  async probe<T>(connection: MirrorConnection, work: (client: KafkaClient) => Promise<Result<T>>): Promise<Result<T>> {
    const decrypted = await this.#decrypt(connection);
    if (!decrypted.ok) return decrypted;
    const client = this.#createClient(decrypted.value, undefined);
    if (client === undefined) return this.#unavailable();
    this.#probes.add(client);
    try {
      return await work(client);
    } finally {
      this.#probes.delete(client);
      client.close();
    }
  }

  /** Returns a connection as a link stores it, with encrypted secrets. Fails with INVALID_CONFIG without the key. */
  encrypt(connection: MirrorConnection): Promise<Result<MirrorConnection>> {
    return encryptSecrets(connection, this.options.access?.cipher);
  }

  /** Closes the clients of the links that were deleted, or whose connection settings have changed. */
  update(linkOf: (id: Uuid) => MirrorLink | undefined): void {
    for (const [id, shared] of this.#shared) this.#closeIfOutdated(shared, linkOf(id));
  }

  close(): void {
    this.#isClosed = true;
    for (const shared of this.#shared.values()) this.#close(shared);
    for (const client of this.#probes) client.close();
  }

  #decrypt(connection: MirrorConnection): Promise<Result<MirrorConnection>> {
    const { access, nodeId } = this.options;
    return decryptSecrets(connection, { cipher: access?.cipher, nodeId });
  }

  #current(link: MirrorLink): SharedClient | undefined {
    const known = this.#shared.get(link.id);
    if (known !== undefined) this.#closeIfOutdated(known, link);
    return this.#shared.get(link.id);
  }

  #share(link: MirrorLink, connection: MirrorConnection): SharedClient | undefined {
    const client = this.#createClient(connection, link.sourceClusterId);
    if (client === undefined) return undefined;
    const shared = { client, link, users: 0, expiry: undefined };
    this.#shared.set(link.id, shared);
    return shared;
  }

  #createClient({ bootstrapServers, tls, sasl }: MirrorConnection, clusterId: string | undefined) {
    const { platform, access } = this.options;
    if (access === undefined || this.#isClosed) return undefined;
    return new KafkaClient({
      platform,
      connector: access.connector(tls),
      bootstrap: bootstrapServers,
      clientId: CLIENT_ID,
      sasl: sasl && { ...sasl, scramHashes: access.scramHashes },
      ...(clusterId !== undefined && { clusterId }),
      connectTimeoutMs: CONNECT_TIMEOUT_MS,
      retryMs: RETRY_MS,
      onRetry: () => undefined,
    });
  }

  #unavailable(): Result<never> {
    if (this.#isClosed) return failure('BROKER_NOT_AVAILABLE', 'the broker is stopping');
    return failure('INVALID_CONFIG', 'this broker cannot connect to other clusters');
  }

  #closeIfOutdated(shared: SharedClient, current: MirrorLink | undefined): void {
    if (current !== undefined && current.version <= shared.link.version) return;
    const [before, after] = [shared.link, current].map((link) => JSON.stringify(link?.settings.connection));
    if (current === undefined || before !== after) this.#close(shared);
    else shared.link = current;
  }

  #close({ client, link, expiry }: SharedClient): void {
    expiry?.cancel();
    this.#shared.delete(link.id);
    client.close();
  }
}
