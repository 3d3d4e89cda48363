import { fetch, listOffsets, type ResponseOf } from '@milena/kafka-protocol';
import { success, type Result, type TopicPartition } from '@milena/model';
import { byTopic } from '../by-topic';
import type { BrokerConnection } from '../cluster/broker-connection';
import type { KafkaClient } from '../kafka-client';
import { responseResult } from '../response-result';
import { fetchedBatches, type FetchedBatches, type FetchedPartition } from './fetched-batches';
import { LeaderBatcher, type Routed } from './leader-batcher';

/** The special ListOffsets timestamps for the log start offset and the log end offset. */
export const LOG_ENDS = { start: -2, end: -1 } as const;

const CONSUMER_REPLICA_ID = -1;
/** The last version of Fetch that identifies topics by name. Kafka 2.8 has no later one. */
const FETCH_VERSION_MAX = 12;
/** How long a broker waits for records. A partition that becomes readable joins the requests after this time. */
const FETCH_WAIT_MS = 250;
const FETCH_BYTES_MAX = 8 * 1024 * 1024;
const PARTITIONS_MAX = 1_000;
const REQUEST_TIMEOUT_MS = 30_000;

export interface FetcherOptions {
  /** With `read_committed`, a partition ends at its last stable offset, and aborted batches are marked. */
  readonly isolation: 'read_committed' | 'read_uncommitted';
  /** Maximum bytes per partition in a response; a larger first batch is still returned. Default: 1 MiB. */
  readonly partitionBytesMax?: number;
  /** Cancels all calls. */
  readonly signal: AbortSignal;
}

type OffsetRequest = TopicPartition & { readonly timestamp: number };
type FetchRequest = TopicPartition & { readonly offset: number };
type OffsetResponse = ResponseOf<typeof listOffsets>['topics'][number]['partitions'][number];

/**
 * Reads offsets and raw batches from partition leaders. Every call is about one partition, and concurrent calls share
 * requests. A client should have one fetcher at a time, because all of them use the same connections.
 */
export class Fetcher {
  readonly #offsets: LeaderBatcher<OffsetRequest, OffsetResponse>;
  readonly #fetches: LeaderBatcher<FetchRequest, FetchedPartition>;
  readonly #isolationLevel: number;

  constructor(
    readonly client: KafkaClient,
    readonly options: FetcherOptions,
  ) {
    const limits = { partitionsMax: PARTITIONS_MAX, signal: options.signal };
    this.#isolationLevel = options.isolation === 'read_committed' ? 1 : 0;
    this.#offsets = new LeaderBatcher<OffsetRequest, OffsetResponse>(client, {
      ...limits,
      lane: 'offsets',
      send: this.#sendListOffsets.bind(this),
    });
    this.#fetches = new LeaderBatcher(client, { ...limits, lane: 'fetch', send: this.#sendFetch.bind(this) });
  }

  /** Returns the offset for one of `LOG_ENDS`, or the first offset at or after a time: -1 if all records are older. */
  listOffset({ topic, partition }: TopicPartition, timestamp: number): Promise<Result<number>> {
    return this.#offsets.call({ topic, partition, timestamp }, ({ offset }) => offset);
  }

  /**
   * Fetches batches from `offset` on, and returns the result of `handle`. There are none if no record arrives within
   * 250 ms. The next Fetch request to the same leader waits for `handle`, so `handle` must not wait for another fetch.
   */
  async fetch<T>(
    { topic, partition }: TopicPartition,
    offset: number,
    handle: (fetched: FetchedBatches) => Promise<Result<T>>,
  ): Promise<Result<T>> {
    const handled = await this.#fetches.call({ topic, partition, offset }, (response) => {
      const fetched = fetchedBatches(response, { topic, partition, offset });
      return fetched.ok ? handle(fetched.value) : fetched;
    });
    return handled.ok ? handled.value : handled;
  }

  async #sendListOffsets(connection: BrokerConnection, requests: readonly Routed<OffsetRequest>[]) {
    const topics = byTopic(requests, ({ partition, leaderEpoch, timestamp }) => ({
      partitionIndex: partition,
      currentLeaderEpoch: leaderEpoch,
      timestamp,
    }));
    const timeoutMs = REQUEST_TIMEOUT_MS;
    const body = { replicaId: CONSUMER_REPLICA_ID, isolationLevel: this.#isolationLevel, topics, timeoutMs };
    const response = await connection.request(listOffsets, body, { timeoutMs });
    if (!response.ok) return response;
    return success(response.value.topics.flatMap(({ name, partitions }) => partsOf(name, partitions)));
  }

  async #sendFetch(connection: BrokerConnection, requests: readonly Routed<FetchRequest>[]) {
    const { partitionBytesMax = 1024 * 1024 } = this.options;
    // The broker fills the response in the order of the request, so a fixed order could starve the last partitions.
    const first = this.client.options.platform.random.below(requests.length);
    const topics = byTopic([...requests.slice(first), ...requests.slice(0, first)], (request) => ({
      partition: request.partition,
      currentLeaderEpoch: request.leaderEpoch,
      fetchOffset: request.offset,
      partitionMaxBytes: partitionBytesMax,
    }));
    const body = {
      maxWaitMs: FETCH_WAIT_MS,
      minBytes: 1,
      maxBytes: FETCH_BYTES_MAX,
      isolationLevel: this.#isolationLevel,
      topics: topics.map(({ name, partitions }) => ({ topic: name, partitions })),
    };
    const sent = await connection.request(fetch, body, {
      timeoutMs: REQUEST_TIMEOUT_MS,
      versionMax: FETCH_VERSION_MAX,
    });
    const response = sent.ok ? responseResult(sent.value) : sent;
    if (!response.ok) return response;
    const parts = response.value.responses.flatMap(({ topic, partitions }) => partsOf(topic, partitions));
    // A broker that throttles a Fetch request responds with no partitions (KIP-219).
    return success(parts.length > 0 ? parts : requests.map(nothingFetched));
  }
}

function partsOf<Part extends { readonly partitionIndex: number }>(topic: string, parts: readonly Part[]) {
  return parts.map((part) => ({ ...part, topic, partition: part.partitionIndex }));
}

function nothingFetched({ topic, partition }: TopicPartition): FetchedPartition & TopicPartition {
  return { topic, partition, errorCode: 0, highWatermark: -1, abortedTransactions: null, records: null };
}
