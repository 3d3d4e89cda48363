import { MalformedInput } from '@milena/bytes';
import { replicaFetchRpc } from '@milena/cluster-protocol';
import { exponentialBackoffMs, type Endpoint, type Offset, type Uuid } from '@milena/model';
import {
  DeadlineTimer,
  type Channel,
  type ChannelFailure,
  type ChannelStream,
  type Clock,
  type Connector,
  type Counter,
  type Logger,
  type Timer,
  type Timers,
  type Tracer,
} from '@milena/platform';
import type { ReplicaFetchResponse } from '@milena/replication';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import type { ReplicationThrottles } from '../throttle/replication-throttles';
import { FollowerFetchSpans } from './follower-fetch-spans';
import type { FetchedPartition } from './fetched-partition';
import { FetchedPartitions } from './fetched-partitions';

const FIRST_BACKOFF_MS = 10;
/** How long the next fetch waits for the disks of its partitions. It then leaves out those that are not ready. */
const DISK_WAIT_MS = 20;
/** Time beyond the fetch's maximum wait after which a missing response means that the connection is dead. */
const RESPONSE_GRACE_MS = 10_000;

/** The `replica.fetch.*` settings of a follower. */
export interface ReplicaFetchLimits {
  readonly waitMaxMs: number;
  readonly minBytes: number;
  /** Maximum bytes per partition (`replica.fetch.max.bytes`). */
  readonly maxBytes: number;
  /** Maximum bytes per response (`replica.fetch.response.max.bytes`). */
  readonly responseMaxBytes: number;
  readonly backoffMaxMs: number;
  /** Whether the fetch stream may bypass HTTP/2 (`replica.fetch.transport=framed`, decision 55). */
  readonly isFramed: boolean;
}

export interface ReplicaFetcherOptions {
  readonly leaderId: number;
  /** The leader's inter-broker listener. */
  readonly endpoint: Endpoint;
  readonly clusterId: Uuid;
  readonly nodeId: number;
  /** Returns this broker's current broker epoch. */
  readonly brokerEpoch: () => Offset;
  readonly limits: ReplicaFetchLimits;
  readonly throttles: ReplicationThrottles;
  readonly connector: Connector;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly tracer: Tracer;
  /** Counts the bytes of record batches received from the leader. */
  readonly bytesIn: Counter;
  /** Runs the handling of one response, deferring the completion of delayed fetches until it has finished. */
  readonly together: (work: () => void) => void;
}

/**
 * Replicates all partitions from one leader broker over one long-lived stream, one request at a time. Fetch offsets are
 * acknowledgements, so a partition is fetched again only after its records are written and, if `flush.messages`
 * requires it, fsynced. Adding a partition sends a second request at once, which ends the long poll of the first.
 */
export class ReplicaFetcher {
  /** The partitions to fetch. Call `wake` after adding one. */
  readonly partitions: FetchedPartitions;
  readonly #channel: Channel;
  readonly #spans: FollowerFetchSpans | undefined;
  #stream: ChannelStream | undefined;
  #requests = 0;
  /** Numbers of the requests in flight. */
  #sent: number[] = [];
  /** Set while the next fetch waits for the disks. */
  #diskWait: Timer | undefined;
  /** The writes and fsyncs for which a fetch is waiting, or has waited in vain. */
  readonly #awaited = new WeakSet<Promise<void>>();
  /** Whether a wait for the disks has ended, and no request was sent since. */
  #hasUnconfirmedWrites = false;
  /** Whether a slow or stalled disk has caused a second request, and one has been in flight ever since. */
  #overlapsForDisks = false;
  #isClosed = false;
  #failures = 0;
  #pause: Timer | undefined;
  /** Monotonic time by which the leader must have responded; undefined while no request is in flight. */
  #responseDueMs: number | undefined;
  readonly #responseTimer: DeadlineTimer;

  constructor(private readonly options: ReplicaFetcherOptions) {
    this.partitions = new FetchedPartitions({
      ...options.limits,
      logger: options.logger,
      throttleOf: (partition) => options.throttles.forReplica(partition, options.nodeId, () => this.#unthrottled()),
      onTruncationPrepared: () => this.#unthrottled(),
    });
    this.#spans = options.tracer.isOn ? new FollowerFetchSpans(options, this.partitions) : undefined;
    this.#responseTimer = new DeadlineTimer({
      clock: options.clock,
      timers: options.timers,
      nextMs: () => this.#responseDueMs,
      onDue: () => this.#cancelIfOverdue(),
    });
    this.#channel = options.connector.connect(options.endpoint, 'replica');
  }

  /** Fetches at once, even during a long poll or backoff. Call after adding partitions. */
  wake(): void {
    if (this.#stream === undefined && this.#pause !== undefined) this.#failures = 0;
    this.#fetch(1);
  }

  /** Reports the stalled replicas to the leader, without ending a backoff. */
  reportStalled(): void {
    if (this.partitions.reportStalled() && this.#failures === 0) this.#fetchForDisks();
  }

  close(): void {
    this.#isClosed = true;
    this.#pause?.cancel();
    this.#diskWait?.cancel();
    this.#responseTimer.close();
    this.#stream?.cancel();
    this.#channel.close();
  }

  /** Fetches a partition that a throttle or a truncation delayed. After a failure, the fetch that ends the backoff includes it. */
  #unthrottled(): void {
    if (!this.#isClosed && this.#failures === 0) this.#pauseFor(0, 1);
  }

  #fetchForDisks(): void {
    this.#overlapsForDisks ||= this.#sent.length > 0;
    this.#fetch(1);
  }

  /** Sends a request unless more than `inFlightMax` requests are already in flight. */
  #fetch(inFlightMax: 0 | 1): void {
    if (this.#isClosed || this.#diskWait !== undefined || this.#sent.length > inFlightMax) return;
    if (this.#waitForDisks()) return;
    this.#pause?.cancel();
    this.#pause = undefined;
    this.#hasUnconfirmedWrites = false;
    const { limits, clusterId, nodeId, brokerEpoch, clock } = this.options;
    const request = (this.#requests += 1);
    const nowMs = clock.monotonicMs();
    const positions = this.partitions.nextRequest(request, nowMs);
    this.#fetchAgainFor(this.partitions.due);
    if (positions === undefined) return;
    this.#stream ??= this.#openStream();
    this.#sent.push(request);
    this.#stream.send(
      replicaFetchRpc.encodeRequest({
        clusterId,
        replicaId: nodeId,
        brokerEpoch: brokerEpoch(),
        maxWaitMs: limits.waitMaxMs,
        minBytes: limits.minBytes,
        maxBytes: limits.responseMaxBytes,
        clientTraceparents: this.#spans?.requestSent(),
        isIncremental: positions.isIncremental,
        partitions: positions.partitions,
        stalledReplicas: positions.stalledReplicas,
      }),
    );
    this.#responseDueMs = nowMs + limits.waitMaxMs + RESPONSE_GRACE_MS;
    this.#responseTimer.schedule();
  }

  /**
   * Schedules a fetch for when the first failed or throttled partition is due, even if a long poll is then in flight.
   */
  #fetchAgainFor(delayed: readonly FetchedPartition[]): void {
    const readyAtMs = delayed.reduce((first, each) => Math.min(first, each.readyAtMs), Infinity);
    if (readyAtMs < Infinity) this.#pauseFor(readyAtMs - this.options.clock.monotonicMs(), 1);
  }

  #pauseFor(ms: number, inFlightMax: 0 | 1): void {
    this.#pause?.cancel();
    this.#pause = this.options.timers.after(ms, () => {
      this.#pause = undefined;
      this.#fetch(inFlightMax);
    });
  }

  #openStream(): ChannelStream {
    const stream: ChannelStream = this.#channel.openStream(replicaFetchRpc.method, {
      borrowsMessages: this.options.limits.isFramed,
      onMessage: (message) => {
        if (this.#stream === stream) this.#handleResponse(replicaFetchRpc.decodeResponse(message));
      },
      onClosed: (failure) => {
        if (this.#stream === stream) this.#closed(failure);
      },
    });
    return stream;
  }

  #cancelIfOverdue(): void {
    if (this.options.clock.monotonicMs() < (this.#responseDueMs ?? Infinity)) return;
    this.#responseDueMs = undefined;
    this.#stream?.cancel();
  }

  #closed(failure: ChannelFailure | undefined): void {
    this.#responseDueMs = undefined;
    this.#stream = undefined;
    this.#sent = [];
    this.#spans?.streamClosed();
    this.partitions.resetSession();
    if (this.#isClosed) return;
    const { leaderId, logger } = this.options;
    if (this.#failures === 0)
      logger.warn('replica fetch stream to the leader failed, reconnecting', { leaderId, reason: failure?.reason });
    this.#backOff();
  }

  #backOff(): void {
    const backoff = { initialMs: FIRST_BACKOFF_MS, maxMs: this.options.limits.backoffMaxMs };
    const backoffMs = exponentialBackoffMs(backoff, this.#failures);
    this.#failures += 1;
    this.#pauseFor(backoffMs, 0);
  }

  #handleResponse(response: ReplicaFetchResponse): void {
    const request = this.#sent.shift();
    if (request === undefined) throw new MalformedInput('the leader sent a fetch response without a request');
    if (this.#sent.length === 0) this.#responseDueMs = undefined;
    const onAppended = this.#spans?.responseReceived(response, this.#stream?.isFramed === true);
    if (!response.keepsPositions) this.partitions.resetSession();
    if (response.error !== 'NONE') {
      const { leaderId, logger } = this.options;
      logger.warn('leader rejected replica fetch request; retrying after a backoff', {
        leaderId,
        error: response.error,
        message: response.errorMessage,
      });
      if (this.#sent.length === 0) this.#backOff();
      return;
    }
    this.#failures = 0;
    const { together, clock, bytesIn } = this.options;
    bytesIn.add(response.partitions.reduce((sum, { records }) => sum + records.length, 0));
    together(() => this.partitions.handleResponse(request, response.partitions, clock.monotonicMs()));
    onAppended?.();
    if (this.#sent.length === 0) this.#overlapsForDisks = false;
    // The long poll of a second request lacks the partitions of this response, and would delay them by its whole wait.
    const isLacking = response.partitions.length > 0 || this.#hasUnconfirmedWrites;
    this.#fetch(this.#overlapsForDisks && isLacking ? 1 : 0);
  }

  /**
   * Delays the next fetch until the due partitions are written, so that one request acknowledges them all. Returns false if
   * there is nothing new to wait for. A stalled disk must not hold back the partitions of the others, so the wait is short,
   * and each log directory that misses it gets a fetch of its own.
   */
  #waitForDisks(): boolean {
    const byDirectory = new Map<BrokerDirectory, Promise<void>[]>();
    for (const { partition } of this.partitions.due) {
      const write = partition.asFollower.acknowledgeable();
      if (write === undefined || this.#awaited.has(write)) continue;
      this.#awaited.add(write);
      const writes = byDirectory.get(partition.directory) ?? [];
      writes.push(write);
      byDirectory.set(partition.directory, writes);
    }
    let left = byDirectory.size;
    if (left === 0) return false;
    const fetch = (): void => {
      wait.cancel();
      if (this.#diskWait === wait) this.#diskWait = undefined;
      this.#hasUnconfirmedWrites = true;
      this.#fetchForDisks();
    };
    const wait = (this.#diskWait = this.options.timers.after(DISK_WAIT_MS, fetch));
    for (const writes of byDirectory.values()) {
      void Promise.all(writes).then(() => {
        left -= 1;
        if (left === 0 || this.#diskWait !== wait) fetch();
      });
    }
    return true;
  }
}
