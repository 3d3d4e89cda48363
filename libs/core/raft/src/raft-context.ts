import { NO_NODE, type Endpoint, type ErrorName, type Offset, type OffsetAndEpoch, type Uuid } from '@milena/model';
import type { Clock, Random } from '@milena/platform';
import { DurableEnd } from './replication/durable-end';
import { EffectsCollector } from './effects-collector';
import { ElectionTiming } from './elections/election-timing';
import type { RaftResponseBase } from './messages';
import { RequestManager } from './request-manager';
import { Quorum } from './quorum';
import type { Leadership } from './raft-effects';
import type { RaftBatches } from './raft-batches';
import type { RaftLog } from './raft-log';
import { DEFAULT_RAFT_SETTINGS, type RaftOptions, type RaftSettings } from './raft-options';
import type { ReplicaKey } from './voters/replica-key';
import { AHEAD_OF_RECOVERY } from './recovery';
import type { Role } from './role';
import type { SnapshotFetch } from './snapshots/snapshot-fetch';
import { VoterSetHistory } from './voters/voter-set-history';

/** Epochs up to this value are always accepted, so that a new replica can join a quorum of any age. */
const EPOCH_HEADROOM = 2 ** 30;
/** Above `EPOCH_HEADROOM`, how far a peer's epoch may be ahead of the local one. A quorum recovery adds 100,000. */
const EPOCH_JUMP_MAX = 2 ** 20;

/** The state of a graceful shutdown in progress. */
export interface Stopping {
  /** Monotonic time at which the shutdown completes at the latest. */
  readonly deadlineMs: number;
  /** Whether this replica was the leader when the shutdown began, and so waits for a successor. */
  readonly isHandingOver: boolean;
}

/** The mutable state and the dependencies of one replica, shared by all its handlers. */
export class RaftContext {
  readonly clusterId: Uuid;
  readonly self: ReplicaKey;
  readonly settings: RaftSettings;
  readonly log: RaftLog;
  readonly batches: RaftBatches;
  readonly clock: Clock;
  readonly random: Random;
  readonly timing: ElectionTiming;
  readonly bootstrapServers: readonly Endpoint[];
  /** Whether the first leader writes the bootstrap voters to the log. */
  readonly writesVoters: boolean;
  readonly history: VoterSetHistory;
  readonly quorum: Quorum;
  readonly outbox: RequestManager;
  readonly durable: DurableEnd;
  readonly effects: EffectsCollector;
  /** The high watermark: all records before it are committed. Never decreases, even across role changes. */
  highWatermark: Offset | undefined;
  /** The snapshot that is being received from the leader. */
  snapshotFetch: SnapshotFetch | undefined;
  /**
   * The downloaded snapshot that is being installed. It is about to replace the log, so the replica neither fetches nor
   * starts an election meanwhile.
   */
  installing: OffsetAndEpoch | undefined;
  /** See Raft.stalledDiskResignations. */
  stalledDiskResignations = 0;
  /** Set once a graceful shutdown has begun. */
  stopping: Stopping | undefined;
  /** This node's configured endpoint for Raft RPCs, which may differ from its entry in the voter set. */
  readonly endpoint: Endpoint | undefined;
  readonly autoJoin: boolean;
  readonly softwareVersion: string | undefined;

  /** `roleEnded` is called after every role transition, with the previous role. */
  constructor(options: RaftOptions, roleEnded: (context: RaftContext, before: Role) => void) {
    this.clusterId = options.clusterId;
    this.self = options.self;
    this.settings = { ...DEFAULT_RAFT_SETTINGS, ...options.settings };
    this.log = options.log;
    this.batches = options.batches;
    this.clock = options.clock;
    this.random = options.random;
    this.timing = new ElectionTiming(options.random, this.settings);
    this.bootstrapServers = options.bootstrapServers ?? [];
    this.writesVoters = options.bootstrap.source === 'checkpoint';
    this.endpoint = options.endpoint;
    this.autoJoin = options.autoJoin ?? false;
    this.softwareVersion = options.softwareVersion;
    this.history = new VoterSetHistory(options.bootstrap.voters);
    this.effects = new EffectsCollector(options.restored);
    this.durable = new DurableEnd(options.log.startOffset());
    this.outbox = new RequestManager(this.settings.requestTimeoutMs, this.settings.retryBackoffMs, (request) => {
      this.effects.send(request);
    });
    this.quorum = new Quorum(options.self, this.history, this.settings, this.timing, {
      roleChanged: (before) => {
        this.outbox.clear();
        roleEnded(this, before);
      },
      persist: (state) => {
        this.effects.requestPersist(state);
      },
      highWatermark: () => this.highWatermark,
    });
  }

  get nowMs(): number {
    return this.clock.monotonicMs();
  }

  /** Whether the voter set comes from the static configuration (kraft.version 0). */
  get hasStaticVoters(): boolean {
    return !this.history.isWritten && !this.writesVoters;
  }

  /**
   * The endpoint that this node advertises. With static voters, its entry in the voter configuration takes precedence.
   */
  get ownEndpoint(): Endpoint | undefined {
    const entry = this.history.latest.endpoint(this.self.id);
    return this.history.isWritten ? (this.endpoint ?? entry) : (entry ?? this.endpoint);
  }

  /**
   * Whether this replica is or could become a voter. If so, it flushes before each fetch, because the leader may count
   * it as a voter before it learns that itself (KAFKA-13884, KAFKA-17332).
   */
  get mayVote(): boolean {
    return this.endpoint !== undefined || this.quorum.isVoter;
  }

  /** Applies a change of the latest voter set, caused by an append, a truncation or a snapshot. */
  votersChanged(): void {
    const snapshot = this.log.latestSnapshot();
    if (snapshot !== undefined) this.history.forgetBefore(snapshot.offset);
    this.quorum.votersChanged(this.nowMs);
    const { role } = this.quorum;
    if (role.name === 'leader') role.votersChanged(this.history.latest);
    if (role.name === 'follower') role.ownVoterDueMs = this.nowMs;
  }

  get leaderEndpoint(): Endpoint | undefined {
    const { role, leaderId } = this.quorum;
    if (role.name === 'leader') return this.ownEndpoint;
    if (role.name === 'follower' || role.name === 'prospective') return role.leader?.endpoint;
    return leaderId === undefined ? undefined : this.history.latest.endpoint(leaderId);
  }

  get leadership(): Leadership {
    const { role, epoch, leaderId } = this.quorum;
    return {
      role: role.name,
      epoch,
      leaderId,
      leaderEndpoint: this.leaderEndpoint,
      epochStartOffset: role.name === 'leader' ? role.epochStartOffset : undefined,
    };
  }

  /**
   * Builds the fields common to all responses. Epoch and leader are hidden from a node of another cluster. They are also
   * hidden from a replica that is ahead of a recovery, so that former voters cannot elect a leader in a later epoch.
   */
  responseBase(error: ErrorName): RaftResponseBase {
    if (error === 'INCONSISTENT_CLUSTER_ID' || error === AHEAD_OF_RECOVERY)
      return { error, epoch: 0, leaderId: NO_NODE };
    const leaderEndpoint = this.leaderEndpoint;
    const known = { error, epoch: this.quorum.epoch, leaderId: this.quorum.leaderId ?? NO_NODE };
    return leaderEndpoint === undefined ? known : { ...known, leaderEndpoint };
  }

  /**
   * Whether elections could have produced this epoch. Epochs grow by one at a time; accepting one near the maximum of
   * the field would leave no epochs for future elections.
   */
  isPlausible(epoch: number): boolean {
    return epoch <= Math.max(EPOCH_HEADROOM, this.quorum.epoch + EPOCH_JUMP_MAX);
  }

  /**
   * Applies the epoch and leader that a peer reported, changing role if needed. An epoch has at most one leader, so
   * even a late report is valid. Returns false if the epoch is implausible or the leader conflicts with local state.
   */
  observe(epoch: number, leaderId: number, endpoint: Endpoint | undefined): boolean {
    const { quorum } = this;
    if (epoch < quorum.epoch) return true;
    if (!this.isPlausible(epoch)) return false;
    const known = leaderId === NO_NODE || leaderId === this.self.id ? undefined : leaderId;
    if (epoch === quorum.epoch) {
      if (known === undefined) return true;
      if (quorum.role.name === 'leader' || quorum.role.name === 'resigned') return false;
      if (quorum.leaderId !== undefined && quorum.leaderId !== known) return false;
      if (quorum.role.name === 'follower' || quorum.role.name === 'prospective')
        return this.resumeFollowing(known, endpoint);
    }
    const reachable = known === undefined ? undefined : (endpoint ?? this.history.latest.endpoint(known));
    if (known !== undefined && reachable !== undefined) {
      quorum.becomeFollower(epoch, { id: known, endpoint: reachable }, this.nowMs);
    } else if (epoch > quorum.epoch) quorum.becomeUnattached(epoch, known, this.nowMs);
    return true;
  }

  /** Requests a flush up to the current log end offset. */
  scheduleFlush(): void {
    this.effects.requestFlush(this.durable.flush(this.log.endOffset()));
  }

  raiseHighWatermark(to: Offset): void {
    if (this.highWatermark !== undefined && to <= this.highWatermark) return;
    this.highWatermark = to;
    this.effects.committed(to);
  }

  /**
   * Makes a prospective voter without a leader follow the reported one. Does nothing if the leader is already known.
   */
  private resumeFollowing(leaderId: number, endpoint: Endpoint | undefined): boolean {
    const { role } = this.quorum;
    if (role.name !== 'prospective' || role.leader !== undefined) return true;
    const reachable = endpoint ?? this.history.latest.endpoint(leaderId);
    if (reachable === undefined) return true;
    this.quorum.becomeFollower(role.epoch, { id: leaderId, endpoint: reachable }, this.nowMs);
    return true;
  }
}
