import { CONDITIONAL_ACKS, fetch, listOffsets, produce } from '@milena/kafka-protocol';
import {
  errorInfo,
  failure,
  NO_EPOCH,
  success,
  topicPartitionName,
  ZERO_OFFSET,
  type Result,
  type TopicPartition,
} from '@milena/model';
import type { TraceContext } from '@milena/platform';
import { encodeBatch, type NewRecord } from '@milena/record-batch';
import type { Lane } from '../cluster/connection-pool';
import type { BrokerConnection } from '../cluster/broker-connection';
import { LeaderConfirmation } from '../cluster/leader-confirmation';
import type { Leader } from '../cluster/metadata-cache';
import type { KafkaClient } from '../kafka-client';
import { responseResult, type ResponseError } from '../response-result';
import { fetchedBatches, type FetchedBatches } from './fetched-batches';
import { LOG_ENDS } from './fetcher';

const FETCH_BYTES_MAX = 4 * 1024 * 1024;
/** How long the leader waits for its followers. It is below the timeout of a request. */
const REPLICATION_TIMEOUT_MS = 5_000;

/** Where a reader is in a log. */
export interface LogPosition {
  /** The next offset to read. */
  readonly offset: number;
  /** The leader epoch of the last batch that was read, or -1. The leader uses it to detect truncation (KIP-320). */
  readonly epoch: number;
}

/**
 * The outcome of a conditional append:
 * - `appended`: the records are committed.
 * - `conflict`: nothing was appended, because the log is not known to end at the expected offset.
 * - `unknown`: the records may have been appended, or may be later, but only at the expected offset.
 */
export type AppendOutcome = 'appended' | 'conflict' | 'unknown';

/**
 * The requests of a caller that replicates its state through one partition (decision 84). Each call is one attempt with
 * the given leader, so the caller knows which topic id and leader epoch a response is from. After a failure, `leader`
 * refreshes the metadata. A broker whose Fetch and Produce have no topic ids finds the topic by its name.
 */
export class PartitionClient {
  readonly #confirmation: LeaderConfirmation;

  constructor(
    readonly client: KafkaClient,
    readonly partition: TopicPartition,
  ) {
    this.#confirmation = new LeaderConfirmation(client.pool, partition);
  }

  async leader(): Promise<Result<Leader>> {
    return this.#checked(await this.client.metadata.leader(this.partition));
  }

  /** Makes `leader` refresh the metadata, from a random broker. */
  invalidate(): void {
    this.client.metadata.invalidate(this.partition);
    this.client.pool.rotate();
  }

  logStartOffset(leader: Leader): Promise<Result<number>> {
    return this.#listOffset(leader, LOG_ENDS.start);
  }

  /** Returns the high watermark. A new leader fails until that is current (KIP-207). */
  highWatermark(leader: Leader): Promise<Result<number>> {
    return this.#listOffset(leader, LOG_ENDS.end);
  }

  /**
   * Returns an offset above all records that were acknowledged with acks=all before this call. A new leader does not
   * respond until its high watermark is current (KIP-207), and the replicas expose a deposed leader.
   */
  async committedEnd(leader: Leader): Promise<Result<number>> {
    const confirming = this.#confirmation.confirm(leader);
    const listing = this.highWatermark(leader);
    const confirmed = this.#checked(await confirming);
    return confirmed.ok ? listing : confirmed;
  }

  /**
   * Fetches committed batches, and waits up to `waitMs` if there are none. `divergesAt` is set if the leader does not have
   * `position.epoch` up to `position.offset`: it is the offset at which the leader's next epoch begins.
   */
  async fetch(
    leader: Leader,
    { offset, epoch }: LogPosition,
    waitMs: number,
    bytesMax = FETCH_BYTES_MAX,
  ): Promise<Result<FetchedBatches & { readonly divergesAt: number | undefined }>> {
    const { topic, partition } = this.partition;
    const position = { currentLeaderEpoch: leader.epoch, fetchOffset: offset, lastFetchedEpoch: epoch };
    const partitions = [{ partition, ...position, partitionMaxBytes: Math.min(bytesMax, FETCH_BYTES_MAX) }];
    const body = { maxWaitMs: waitMs, minBytes: 1, topics: [{ topic, topicId: leader.topicId, partitions }] };
    const part = await this.#call(leader, 'fetch', async (connection) => {
      const sent = await connection.request(fetch, body);
      const response = sent.ok ? responseResult(sent.value) : sent;
      return response.ok ? success(response.value.responses[0]?.partitions[0]) : response;
    });
    if (!part.ok) return part;
    const fetched = fetchedBatches(part.value, { topic, partition, offset });
    return fetched.ok ? success({ ...fetched.value, divergesAt: part.value.divergingEpoch?.endOffset }) : fetched;
  }

  /**
   * Appends the records as one batch with acks=all, if the leader's log end offset is `expectedOffset`. A failure means
   * that nothing was appended; it is UNSUPPORTED_VERSION if the broker has no conditional append.
   */
  async appendAt(
    leader: Leader,
    expectedOffset: number,
    records: readonly NewRecord[],
    trace?: TraceContext,
  ): Promise<Result<AppendOutcome>> {
    const timestamp = this.client.options.platform.clock.wallMs();
    const batch = encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: NO_EPOCH, timestamp, records });
    const partitionData = [{ index: this.partition.partition, records: batch, expectedOffset }];
    const topicData = [{ name: this.partition.topic, topicId: leader.topicId, partitionData }];
    const body = {
      acks: CONDITIONAL_ACKS,
      timeoutMs: REPLICATION_TIMEOUT_MS,
      topicData,
      traceparent: trace?.traceparent ?? '',
    };
    const part = await this.#call(leader, 'produce', async (connection) => {
      const response = await connection.request(produce, body);
      return response.ok ? success(response.value.responses[0]?.partitionResponses[0]) : response;
    });
    if (part.ok) return success('appended');
    const { code } = part.error;
    if (code === 'INVALID_UPDATE_VERSION') return success('conflict');
    if (code === 'INVALID_REQUIRED_ACKS') {
      const message = `the leader of ${topicPartitionName(this.partition)} has no conditional append; upgrade the brokers`;
      return failure('UNSUPPORTED_VERSION', message);
    }
    const isRejected =
      code === 'NOT_ENOUGH_REPLICAS' || (code !== 'UNKNOWN_SERVER_ERROR' && !errorInfo(code).retriable);
    return isRejected ? part : success('unknown');
  }

  async #listOffset(leader: Leader, timestamp: number): Promise<Result<number>> {
    const partitions = [{ partitionIndex: this.partition.partition, currentLeaderEpoch: leader.epoch, timestamp }];
    const body = { replicaId: -1, topics: [{ name: this.partition.topic, partitions }] };
    const part = await this.#call(leader, 'offsets', async (connection) => {
      const response = await connection.request(listOffsets, body);
      return response.ok ? success(response.value.topics[0]?.partitions[0]) : response;
    });
    return part.ok ? success(part.value.offset) : part;
  }

  /** Sends a request to the leader. `send` returns the partition's part of the response. */
  async #call<Part extends ResponseError>(
    leader: Leader,
    lane: Lane,
    send: (connection: BrokerConnection) => Promise<Result<Part | undefined>>,
  ): Promise<Result<Part>> {
    const part = await this.client.withBroker(leader.endpoint, lane, send);
    if (!part.ok) return this.#checked(part);
    // A broker that throttles a Fetch request responds with no partitions (KIP-219).
    if (part.value === undefined)
      return failure('REQUEST_TIMED_OUT', `the response lacks ${topicPartitionName(this.partition)}`);
    return this.#checked(responseResult(part.value));
  }

  #checked<Outcome extends Result<unknown>>(result: Outcome): Outcome {
    if (!result.ok && result.error.code !== 'INVALID_UPDATE_VERSION') this.invalidate();
    return result;
  }
}
