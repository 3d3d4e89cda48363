import type { Offset } from '@milena/model';
import type { Clock, Logger } from '@milena/platform';
import type { RaftResponse } from '@milena/raft';

export interface LeaderContactOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly clusterId: string;
  readonly fetchTimeoutMs: number;
}

/** Tracks this node's contact with the quorum leader, from the Raft responses that it receives. */
export class LeaderContact {
  #lastFetchMs = -Infinity;
  #highWatermark: Offset | undefined;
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

  recordResponse(response: RaftResponse): void {
    this.#logClusterIdMismatch(response.error === 'INCONSISTENT_CLUSTER_ID');
    if (response.type !== 'fetch' || response.error !== 'NONE') return;
    this.#lastFetchMs = this.options.clock.monotonicMs();
    this.#highWatermark = response.highWatermark;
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
}
