import { replicaFetchRpc } from '@milena/cluster-protocol';
import { exponentialBackoffMs, invariant, type Endpoint, type Offset, type Uuid } from '@milena/model';
import type { Channel, ChannelFailure, ChannelStream, Clock, Connector, Logger, Timer, Timers } from '@milena/platform';
import type { ReplicaFetchResponse } from '@milena/replication';
import type { FetchedPartition } from './fetched-partition';
import { FetchedPartitions } from './fetched-partitions';

const FIRST_BACKOFF_MS = 10;
/** How long beyond its wait an answer may take before the connection counts as dead. */
const ANSWER_PATIENCE_MS = 10_000;

/** How a follower fetches. */
export interface ReplicaFetchLimits {
  readonly waitMaxMs: number;
  readonly minBytes: number;
  /** Per partition. */
  readonly maxBytes: number;
  /** Per answer. */
  readonly responseMaxBytes: number;
  readonly backoffMaxMs: number;
}

/** What a fetcher is made from. */
export interface ReplicaFetcherOptions {
  readonly leaderId: number;
  /** The leader's peer listener. */
  readonly endpoint: Endpoint;
  readonly clusterId: Uuid;
  readonly nodeId: number;
  /** This broker's current epoch. */
  readonly brokerEpoch: () => Offset;
  readonly limits: ReplicaFetchLimits;
  readonly connector: Connector;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  /** Runs the work of one answer, so that what it causes is told together. */
  readonly together: (work: () => void) => void;
}

/**
 * Follows one leader broker: all its partitions over one long-lived stream, one request at a time. The next request leaves
 * only when the answer before is in the log, and, where flush.messages demands it, synced: its offsets acknowledge. A
 * partition that is new sends a second request at once, which ends the wait of the first at the leader.
 */
export class ReplicaFetcher {
  /** What is added takes effect with `wake`. */
  readonly partitions: FetchedPartitions;
  readonly #channel: Channel;
  #stream: ChannelStream | undefined;
  #requests = 0;
  /** Numbers of those that have no answer yet. */
  #sent: number[] = [];
  #isSyncing = false;
  #isClosed = false;
  #failures = 0;
  #pause: Timer | undefined;
  #patience: Timer | undefined;

  constructor(private readonly options: ReplicaFetcherOptions) {
    this.partitions = new FetchedPartitions(options.limits);
    this.#channel = options.connector.connect(options.endpoint, 'replica');
  }

  /** Partitions were added: fetch at once, whatever is being waited for. */
  wake(): void {
    if (this.#stream === undefined && this.#pause !== undefined) this.#failures = 0;
    this.#fetch(1);
  }

  close(): void {
    this.#isClosed = true;
    this.#pause?.cancel();
    this.#patience?.cancel();
    this.#stream?.cancel();
    this.#channel.close();
  }

  /** Sends a request unless more than `underWay` have no answer yet. */
  #fetch(underWay: 0 | 1): void {
    if (this.#isClosed || this.#isSyncing || this.#sent.length > underWay) return;
    const syncs = this.partitions.due.flatMap(({ partition }) => partition.acknowledgeable() ?? []);
    if (syncs.length > 0) {
      void this.#fetchAfter(syncs);
      return;
    }
    this.#pause?.cancel();
    this.#pause = undefined;
    const { limits, clusterId, nodeId, brokerEpoch, clock } = this.options;
    const request = (this.#requests += 1);
    const positions = this.partitions.ask(request, clock.monotonicMs());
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
        ...positions,
      }),
    );
    this.#expectAnswer();
  }

  /** Partitions that failed are tried again when their backoff is over, whatever is being waited for then. */
  #fetchAgainFor(delayed: readonly FetchedPartition[]): void {
    if (delayed.length === 0) return;
    const readyAtMs = Math.min(...delayed.map((each) => each.readyAtMs));
    this.#pauseFor(readyAtMs - this.options.clock.monotonicMs(), 1);
  }

  #pauseFor(ms: number, underWay: 0 | 1): void {
    this.#pause?.cancel();
    this.#pause = this.options.timers.after(ms, () => {
      this.#pause = undefined;
      this.#fetch(underWay);
    });
  }

  #openStream(): ChannelStream {
    const stream: ChannelStream = this.#channel.openStream(replicaFetchRpc.method, {
      borrowsMessages: true,
      onMessage: (message) => {
        if (this.#stream === stream) this.#answered(replicaFetchRpc.decodeResponse(message));
      },
      onClosed: (failure) => {
        if (this.#stream === stream) this.#closed(failure);
      },
    });
    return stream;
  }

  #expectAnswer(): void {
    this.#patience?.cancel();
    const patienceMs = this.options.limits.waitMaxMs + ANSWER_PATIENCE_MS;
    this.#patience = this.options.timers.after(patienceMs, () => {
      this.#stream?.cancel();
    });
  }

  #closed(failure: ChannelFailure | undefined): void {
    this.#patience?.cancel();
    this.#stream = undefined;
    this.#sent = [];
    this.partitions.beginAnew();
    if (this.#isClosed) return;
    const { leaderId, logger } = this.options;
    if (this.#failures === 0) logger.warn('fetch stream to the leader broke', { leaderId, reason: failure?.reason });
    this.#backOff();
  }

  #backOff(): void {
    const backoff = { initialMs: FIRST_BACKOFF_MS, maxMs: this.options.limits.backoffMaxMs };
    const backoffMs = exponentialBackoffMs(backoff, this.#failures);
    this.#failures += 1;
    this.#pauseFor(backoffMs, 0);
  }

  #answered(response: ReplicaFetchResponse): void {
    const request = this.#sent.shift();
    invariant(request !== undefined, 'an answer without a request', { leaderId: this.options.leaderId });
    if (this.#sent.length === 0) this.#patience?.cancel();
    if (!response.keepsPositions) this.partitions.beginAnew();
    if (response.error !== 'NONE') {
      const { leaderId, logger } = this.options;
      logger.warn('leader refused the fetch', { leaderId, error: response.error, message: response.errorMessage });
      if (this.#sent.length === 0) this.#backOff();
      return;
    }
    this.#failures = 0;
    const { together, clock } = this.options;
    together(() => this.partitions.take(request, response.partitions, clock.monotonicMs()));
    this.#fetch(0);
  }

  async #fetchAfter(syncs: readonly Promise<void>[]): Promise<void> {
    this.#isSyncing = true;
    await Promise.all(syncs);
    this.#isSyncing = false;
    this.#fetch(1);
  }
}
