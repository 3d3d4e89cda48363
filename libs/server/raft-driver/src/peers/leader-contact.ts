import type { Offset } from '@milena/model';
import type { Clock, Logger } from '@milena/platform';
import type { FetchRequest, FetchResponse, RaftRequest, RaftResponse, RemoveVoterResponse } from '@milena/raft';
import type { LogId } from '../log/log-id';

const REMEDY =
  "correct controller.quorum.bootstrap.servers, restore the controllers' disks, or use `milena quorum recover`";

export interface LeaderContactOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly clusterId: string;
  readonly logId: LogId;
  readonly fetchTimeoutMs: number;
}

/** Tracks this node's contact with the quorum leader, from the Raft responses that it receives. */
export class LeaderContact {
  #lastFetchMs = -Infinity;
  #highWatermark: Offset | undefined;
  /** Why a controller was foreign, if one has responded since the last successful fetch. */
  #foreignQuorum: string | undefined;
  #isOfOtherCluster = false;

  constructor(private readonly options: LeaderContactOptions) {}

  /** The leader's high watermark in the last successful Fetch response. */
  get highWatermark(): Offset | undefined {
    return this.#highWatermark;
  }

  /** Whether a successful Fetch response arrived within the fetch timeout. */
  get isRecent(): boolean {
    const { clock, fetchTimeoutMs } = this.options;
    return clock.monotonicMs() - this.#lastFetchMs <= fetchTimeoutMs;
  }

  /** See LeaderInfo.foreignQuorum. One wrong bootstrap server does not count while the real leader responds. */
  get foreignQuorum(): string | undefined {
    return this.isRecent ? undefined : this.#foreignQuorum;
  }

  /**
   * Records a response, and returns what the state machine may see of it. A response from another metadata log becomes
   * INCONSISTENT_CLUSTER_ID, so that its epoch, records, truncation and snapshot have no effect.
   */
  screen(response: RaftResponse, request: RaftRequest): RaftResponse {
    this.#logClusterIdMismatch(response.error === 'INCONSISTENT_CLUSTER_ID');
    if (response.type === 'removeVoter') this.#logDuplicateNodeId(response);
    return response.type === 'fetch' && request.type === 'fetch' ? this.#screenFetch(response, request) : response;
  }

  #screenFetch(response: FetchResponse, { unflushedEnd }: FetchRequest): FetchResponse {
    const { clock, clusterId, logger, logId } = this.options;
    if (response.error === 'INCONSISTENT_CLUSTER_ID') {
      this.#foreignQuorum = `the controllers belong to another cluster, not to ${clusterId}; ${REMEDY}`;
      return response;
    }
    if (logId.isForeign(response)) {
      const reason = `the controllers were formatted again and have another metadata log than this node; ${REMEDY}`;
      if (reason !== this.#foreignQuorum) {
        const facts = { reason, logId: logId.value, controllersLogId: response.logId };
        logger.error('metadata log mismatch: keeping the local metadata and ignoring the controllers', facts);
      }
      this.#foreignQuorum = reason;
      return { ...response, error: 'INCONSISTENT_CLUSTER_ID' };
    }
    if (response.error !== 'NONE') return response;
    // A heartbeat fetches nothing, so it keeps this node healthy only while the quorum commits nothing without it.
    const isLeftBehind = unflushedEnd !== undefined && unflushedEnd.offset < (response.highWatermark ?? 0);
    if (!isLeftBehind) this.#lastFetchMs = clock.monotonicMs();
    this.#highWatermark = response.highWatermark;
    this.#foreignQuorum = undefined;
    logId.fetched(response);
    return response;
  }

  /**
   * Controllers of another cluster return INCONSISTENT_CLUSTER_ID to every request, so only the first in a row is
   * logged.
   */
  #logClusterIdMismatch(isOther: boolean): void {
    const { clusterId, logger } = this.options;
    if (isOther && !this.#isOfOtherCluster)
      logger.warn('cluster id mismatch: the controllers belong to another cluster', { clusterId });
    this.#isOfOtherCluster = isOther;
  }

  /** After a quick disk replacement this is logged once, because the leader cannot know yet that the voter is dead. */
  #logDuplicateNodeId({ error, message }: RemoveVoterResponse): void {
    if (error !== 'DUPLICATE_VOTER') return;
    this.options.logger.warn('failed to replace the voter with this node.id; retrying', { reason: message });
  }
}
