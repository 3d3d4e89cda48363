import type { RaftDriver } from '@milena/raft-driver';
import type { ZookeeperSettings } from './zookeeper-settings';

/**
 * Availability of a shim:
 * - `starting`: still catching up with the metadata log.
 * - `following`: fully available.
 * - `stale`: the quorum was lost recently; reads are still served.
 * - `lost`: no quorum for too long, or since a restart. Only read-only clients are served until the shim catches up.
 */
export type AvailabilityState = 'starting' | 'following' | 'stale' | 'lost';

/** The health of the metadata quorum and its leader's high watermark. */
export type FollowedLog = Pick<RaftDriver, 'health' | 'leaderHighWatermark'>;

/** How far the tree has applied the metadata log. */
export interface TreeProgress {
  readonly lastZxid: number;
  /** Whether the tree was restored from this node's disk. */
  readonly isRestored: boolean;
  /** Whether the tree has the cluster's first records. Without them, a session would be local and unable to write. */
  readonly isBootstrapped: boolean;
}

/**
 * Fraction of a tick between the loss of the quorum and read-only mode. It outlasts a controller failover, and is less
 * than ZooKeeper's full tick because detecting the loss may itself take a fetch timeout.
 */
const READ_ONLY_TICK_SHARE = 1 / 4;

/** Derives a shim's availability from the quorum's health and the shim's progress in the metadata log. */
export class Availability {
  #state: AvailabilityState = 'starting';
  /** When a live quorum was last seen, or else when the shim started. */
  #lastHealthyMs: number | undefined;
  #isReadOnly = false;

  constructor(
    private readonly log: FollowedLog,
    private readonly settings: Pick<ZookeeperSettings, 'staleReadsMs' | 'tickMs'>,
  ) {}

  get state(): AvailabilityState {
    return this.#state;
  }

  /** Whether a new client that accepts a read-only server gets a read-only session. */
  get isReadOnly(): boolean {
    return this.#isReadOnly;
  }

  /** Recomputes and returns the state. */
  check(nowMs: number, tree: TreeProgress): AvailabilityState {
    const isHealthy = this.log.health();
    if (isHealthy || this.#lastHealthyMs === undefined) this.#lastHealthyMs = nowMs;
    const noQuorumMs = nowMs - this.#lastHealthyMs;
    this.#state = this.#next(isHealthy, noQuorumMs, tree);
    const isPastFailover = noQuorumMs >= this.settings.tickMs * READ_ONLY_TICK_SHARE;
    this.#isReadOnly = this.#state === 'lost' || (this.#state === 'stale' && isPastFailover);
    return this.#state;
  }

  #next(
    isHealthy: boolean,
    noQuorumMs: number,
    { lastZxid, isRestored, isBootstrapped }: TreeProgress,
  ): AvailabilityState {
    if (this.#state === 'starting' || this.#state === 'lost') {
      const committed = this.log.leaderHighWatermark();
      if (isHealthy && isBootstrapped && committed !== undefined && lastZxid >= committed) return 'following';
      return isRestored && noQuorumMs >= this.settings.tickMs ? 'lost' : this.#state;
    }
    if (isHealthy) return 'following';
    return noQuorumMs > this.settings.staleReadsMs ? 'lost' : 'stale';
  }
}
