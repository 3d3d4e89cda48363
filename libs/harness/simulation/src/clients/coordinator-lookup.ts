import { findCoordinator } from '@milena/kafka-protocol';
import type { Endpoint } from '@milena/model';
import type { KafkaClient } from './kafka-client';

/** The broker that coordinates a group or a transactional id. */
export interface Coordinator {
  readonly nodeId: number;
  readonly endpoint: Endpoint;
}

/** The key of a FindCoordinator request, and the brokers to send it to. */
export interface CoordinatorLookupOptions {
  readonly client: KafkaClient;
  readonly bootstrap: readonly Endpoint[];
  readonly key: string;
  readonly keyType: 'group' | 'transactional id';
}

/** Finds and caches the coordinator of a group or a transactional id. */
export class CoordinatorLookup {
  #known: Coordinator | undefined;
  #attempts = 0;

  constructor(private readonly options: CoordinatorLookupOptions) {}

  /** Returns the cached coordinator, or sends FindCoordinator to one broker. Resolves to undefined if that fails. */
  async find(): Promise<Coordinator | undefined> {
    return (this.#known ??= await this.#sendFindCoordinator());
  }

  /** Clears the cached coordinator, after it did not respond or is no longer the coordinator. */
  forget(): void {
    this.#known = undefined;
  }

  async #sendFindCoordinator(): Promise<Coordinator | undefined> {
    const { client, bootstrap, key, keyType } = this.options;
    const broker = bootstrap[this.#attempts++ % bootstrap.length];
    const request = { key, keyType: keyType === 'group' ? 0 : 1 };
    const response = broker && (await client.call(broker, findCoordinator, 3, request));
    if (response?.errorCode !== 0) return undefined;
    const { nodeId, host, port } = response;
    return { nodeId, endpoint: { host, port } };
  }
}
