import type { Api, Fields, Message, MessageInput } from '@milena/kafka-protocol';
import { OFFSETS_TOPIC, TRANSACTION_TOPIC, type MetadataImage } from '@milena/metadata';
import { groupPartition } from '@milena/model';
import { CoordinatorLookup, type CoordinatorLookupOptions } from './coordinator-lookup';

/** The group or transactional id of a `CoordinatorClient`, and where the client finds its coordinator. */
export interface CoordinatorClientOptions extends CoordinatorLookupOptions {
  /** Returns the latest committed metadata, which a real client would not have. */
  readonly image: () => MetadataImage;
}

/** A response, and whether a checker may rely on it. */
export interface CoordinatorResponse<Body> {
  readonly body: Body;
  readonly nodeId: number;
  /**
   * The broker was the coordinator both when the request was sent and when the response arrived. As in Kafka, a deposed
   * coordinator may respond from stale state to a request that writes nothing.
   */
  readonly isCurrent: boolean;
}

/** Sends requests to the coordinator of one group or transactional id. */
export class CoordinatorClient {
  readonly lookup: CoordinatorLookup;

  constructor(private readonly options: CoordinatorClientOptions) {
    this.lookup = new CoordinatorLookup(options);
  }

  /** Sends the request once. Resolves to undefined if no coordinator was found or the outcome is unknown. */
  async call<Q extends Fields, S extends Fields>(
    api: Api<Q, S>,
    apiVersion: number,
    request: MessageInput<Q>,
  ): Promise<CoordinatorResponse<Message<S>> | undefined> {
    const coordinator = await this.lookup.find();
    if (coordinator === undefined) return undefined;
    const { nodeId, endpoint } = coordinator;
    const wasCurrent = this.#currentCoordinator() === nodeId;
    const body = await this.options.client.call(endpoint, api, apiVersion, request);
    if (body !== undefined) return { body, nodeId, isCurrent: wasCurrent && this.#currentCoordinator() === nodeId };
    this.lookup.forget();
    return undefined;
  }

  #currentCoordinator(): number | undefined {
    const { image, key, keyType } = this.options;
    const topic = image().topicByName(keyType === 'group' ? OFFSETS_TOPIC : TRANSACTION_TOPIC);
    return topic?.partition(groupPartition(key, topic))?.leader;
  }
}
