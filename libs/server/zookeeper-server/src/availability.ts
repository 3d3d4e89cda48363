import type { RaftDriver } from '@milena/raft-driver';
import type { ZookeeperSettings } from './zookeeper-settings';

/**
 * What a shim may do. `starting`: it has not yet read all that was committed when it came. `following`: everything.
 * `stale`: the quorum was lost a moment ago, reads go on. `lost`: for too long, or since a restart; only clients that take a read-only server
 * are served, until all that was committed meanwhile is read.
 */
export type AvailabilityState = 'starting' | 'following' | 'stale' | 'lost';

/** Where the metadata log stands at its leader, and whether somebody leads it. */
export type FollowedLog = Pick<RaftDriver, 'health' | 'leaderHighWatermark'>;

/** How far the tree is. */
export interface TreeProgress {
  readonly lastZxid: number;
  /** Whether the tree was restored from this node's disk. */
  readonly isRestored: boolean;
}

/**
 * Share of a tick after the loss of the quorum until read-only mode begins. It outlasts a controller failover, and is less than
 * ZooKeeper's whole tick because the loss itself may take a fetch timeout to detect.
 */
const READ_ONLY_TICK_SHARE = 1 / 4;

/** Works out what a shim may do from how it follows the metadata log. */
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

  /** Computes the state again. */
  check(nowMs: number, tree: TreeProgress): AvailabilityState {
    const isHealthy = this.log.health();
    if (isHealthy || this.#lastHealthyMs === undefined) this.#lastHealthyMs = nowMs;
    const noQuorumMs = nowMs - this.#lastHealthyMs;
    this.#state = this.#next(isHealthy, noQuorumMs, tree);
    const isPastFailover = noQuorumMs >= this.settings.tickMs * READ_ONLY_TICK_SHARE;
    this.#isReadOnly = this.#state === 'lost' || (this.#state === 'stale' && isPastFailover);
    return this.#state;
  }

  #next(isHealthy: boolean, noQuorumMs: number, { lastZxid, isRestored }: TreeProgress): AvailabilityState {
    if (this.#state === 'starting' || this.#state === 'lost') {
      const committed = this.log.leaderHighWatermark();
      if (isHealthy && committed !== undefined && lastZxid >= committed) return 'following';
      return isRestored && noQuorumMs >= this.settings.tickMs ? 'lost' : this.#state;
    }
    if (isHealthy) return 'following';
    return noQuorumMs > this.settings.staleReadsMs ? 'lost' : 'stale';
  }
}
