import { invariant, NO_NODE, ZERO_UUID, type Offset } from '@milena/model';
import { EpochElection } from './elections/epoch-election';
import type { ElectionTiming } from './elections/election-timing';
import type { QuorumState } from './quorum-state';
import type { RaftSettings } from './raft-options';
import { matchesReplica, replicaKey, type ReplicaKey } from './voters/replica-key';
import type { Role } from './role';
import type { Candidate } from './roles/candidate';
import { heartbeatIntervalMs, type Follower, type KnownLeader } from './roles/follower';
import { Leader } from './roles/leader';
import type { Prospective } from './roles/prospective';
import type { Resigned } from './roles/resigned';
import type { Unattached } from './roles/unattached';
import type { VoterSetHistory } from './voters/voter-set-history';

/** The callbacks through which `Quorum` reports transitions and reads the high watermark. */
export interface QuorumEnvironment {
  /** Called after every role transition, with the previous role. */
  roleChanged(before: Role): void;
  /** Requests that the state be made durable before any further request or response is sent. */
  persist(state: QuorumState): void;
  /** Returns the replica's high watermark, if known. */
  highWatermark(): Offset | undefined;
}

/**
 * The replica's role, epoch and vote, and every legal transition (Kafka's QuorumState, with KIP-996).
 *
 * | from        | to          | when                                                                             |
 * |-------------|-------------|----------------------------------------------------------------------------------|
 * | any         | unattached  | a higher epoch is seen whose leader is unknown or unreachable                    |
 * | any         | follower    | the leader of a higher epoch, or of this one if none was known, becomes known    |
 * | unattached  | unattached  | a vote is granted in this epoch (vote persisted, timer restarted)                |
 * | unattached  | prospective | election timeout of a voter; at once for the only voter                          |
 * | follower    | prospective | fetch timeout of a voter, or it suspects its leader; leader and vote are kept    |
 * | prospective | candidate   | majority of pre-votes: epoch + 1, vote for itself                                |
 * | prospective | follower    | lost or timed out, and a leader is still known                                   |
 * | prospective | unattached  | lost or timed out without a leader, or a vote granted; epoch and vote are kept   |
 * | candidate   | leader      | majority of votes                                                                |
 * | candidate   | prospective | election timeout, also after the vote is lost                                    |
 * | prospective | unattached  | the replica is no longer a voter (also a candidate)                              |
 * | leader      | resigned    | shutdown, resignation, no contact with a majority, its removal is committed      |
 * | resigned    | unattached  | election timeout: epoch + 1, since it cannot follow itself or lead this epoch    |
 *
 * Epoch, leader and vote are persisted; prospective and resigned are not. A leader restarts as resigned: its unflushed
 * records may be lost, and the same offset and epoch must never identify two different records (KAFKA-10527).
 */
export class Quorum {
  private current: Role;
  private voted: ReplicaKey | undefined;
  /** Remaining eager election attempts: retries after a short backoff, made while no leader is believed to be alive. */
  eagerAttemptsLeft = 0;
  private eagerEpoch = -1;
  /** Whether a recovered quorum has rejected this replica's log. The voter set in that log is then void (decision 24). */
  isAheadOfRecovery = false;

  constructor(
    readonly self: ReplicaKey,
    private readonly history: VoterSetHistory,
    private readonly settings: RaftSettings,
    private readonly timing: ElectionTiming,
    private readonly environment: QuorumEnvironment,
  ) {
    this.current = { name: 'unattached', epoch: 0, leaderId: undefined, electionDeadlineMs: Infinity };
  }

  get role(): Role {
    return this.current;
  }

  get epoch(): number {
    return this.current.epoch;
  }

  get isVoter(): boolean {
    return !this.isAheadOfRecovery && this.history.latest.includes(this.self);
  }

  /**
   * Whether this replica may start an election. A voter may. So may a removed voter until it knows that the removal is
   * committed: it may be the only replica with that record, and then no other can win (Raft dissertation, section
   * 4.2.2). Its own vote does not count in that case.
   */
  get canBecomeCandidate(): boolean {
    const { latestOffset, previous } = this.history;
    if (this.isVoter) return true;
    if (this.isAheadOfRecovery) return false;
    return (
      latestOffset !== undefined &&
      latestOffset >= (this.environment.highWatermark() ?? 0) &&
      previous.includes(this.self)
    );
  }

  get isOnlyVoter(): boolean {
    return this.history.latest.isOnly(this.self);
  }

  get votedFor(): ReplicaKey | undefined {
    return this.voted;
  }

  /** Id of the leader of the current epoch, if known. A resigned replica reports no leader. */
  get leaderId(): number | undefined {
    const role = this.current;
    if (role.name === 'leader') return this.self.id;
    if (role.name === 'follower') return role.leader.id;
    if (role.name === 'prospective') return role.leader?.id;
    return role.name === 'unattached' ? role.leaderId : undefined;
  }

  get state(): QuorumState {
    const led = this.current.name === 'resigned' ? this.self.id : this.leaderId;
    return {
      leaderId: led ?? NO_NODE,
      leaderEpoch: this.epoch,
      votedId: this.voted?.id ?? NO_NODE,
      votedDirectoryId: this.voted?.directoryId ?? ZERO_UUID,
    };
  }

  /** Initializes the role at startup from the quorum-state file and the last epoch of the log. */
  restore(file: QuorumState, lastEpochOfLog: number, nowMs: number): void {
    const { leaderEpoch: epoch, leaderId, votedId } = file;
    const startMs = this.canBecomeCandidate ? nowMs + (this.isOnlyVoter ? 0 : this.timing.startJitterMs()) : Infinity;
    if (this.canBecomeCandidate) this.eagerAttemptsLeft = this.settings.eagerAttempts;
    const unattached = (inEpoch: number, leader?: number): Unattached => {
      return { name: 'unattached', epoch: inEpoch, leaderId: leader, electionDeadlineMs: startMs };
    };
    if (epoch < lastEpochOfLog) return this.enter(unattached(lastEpochOfLog));
    const votedDirectoryId = file.votedDirectoryId === ZERO_UUID ? undefined : file.votedDirectoryId;
    this.voted = votedId === NO_NODE ? undefined : replicaKey(votedId, votedDirectoryId);
    if (!this.canBecomeCandidate && (leaderId === this.self.id || leaderId === NO_NODE))
      return this.enter(unattached(epoch));
    if (this.isOnlyVoter) return this.enter(unattached(epoch));
    if (leaderId === this.self.id) return this.enter(this.resigned(epoch, startMs, [], []));
    if (leaderId !== NO_NODE) {
      const endpoint = this.history.latest.endpoint(leaderId);
      if (endpoint === undefined) return this.enter(unattached(epoch, leaderId));
      return this.enter(this.follower(epoch, { id: leaderId, endpoint }, nowMs));
    }
    const stood = this.voted !== undefined && matchesReplica(this.voted, this.self);
    // If the log has records of that epoch, the election is over: some replica won it, possibly this one before it
    // updated the file.
    return this.enter(stood && epoch > lastEpochOfLog ? this.candidate(epoch, nowMs) : unattached(epoch));
  }

  /**
   * Starts eager election attempts because the leader is suspected dead. To bound their number, they restart within one
   * epoch only if the leader has responded since. Returns whether any attempts are left.
   */
  beginEagerAttempts(hadLeaderContact: boolean): boolean {
    if (hadLeaderContact || this.eagerEpoch !== this.epoch) this.eagerAttemptsLeft = this.settings.eagerAttempts;
    this.eagerEpoch = this.epoch;
    return this.eagerAttemptsLeft > 0;
  }

  becomeUnattached(epoch: number, leaderId: number | undefined, nowMs: number): void {
    const from = this.current;
    invariant(
      epoch > from.epoch || from.name === 'prospective' || from.name === 'unattached',
      'transition to unattached must raise the epoch unless the replica is prospective or unattached',
      {
        from: from.name,
        epoch,
      },
    );
    if (epoch > from.epoch) this.voted = undefined;
    this.enter({ name: 'unattached', epoch, leaderId, electionDeadlineMs: this.unattachedDeadlineMs(epoch, nowMs) });
  }

  /** Grants a binding vote in this epoch. */
  grantVote(candidate: ReplicaKey, nowMs: number): void {
    const { name, epoch } = this.current;
    invariant(
      name === 'unattached' || name === 'prospective',
      'only an unattached or prospective replica may grant a vote',
      { name },
    );
    this.voted = replicaKey(candidate.id, candidate.directoryId);
    const electionDeadlineMs = this.canBecomeCandidate ? nowMs + this.timing.electionTimeoutMs() : Infinity;
    this.enter({ name: 'unattached', epoch, leaderId: undefined, electionDeadlineMs });
  }

  becomeProspective(nowMs: number): void {
    const from = this.current;
    invariant(this.canBecomeCandidate, 'only a voter may start an election', { id: this.self.id });
    invariant(
      from.name === 'unattached' || from.name === 'follower' || from.name === 'candidate',
      'only an unattached replica, a follower or a candidate may become prospective',
      {
        from: from.name,
      },
    );
    this.eagerAttemptsLeft = Math.max(0, this.eagerAttemptsLeft - 1);
    const prospective: Prospective = {
      name: 'prospective',
      epoch: from.epoch,
      leader: from.name === 'follower' ? from.leader : undefined,
      ballot: this.newEpochElection(),
      sinceMs: nowMs,
      electionDeadlineMs: nowMs + this.timing.electionTimeoutMs(),
      outranked: false,
      yieldUntilMs: undefined,
    };
    this.enter(prospective);
  }

  becomeCandidate(nowMs: number): void {
    invariant(this.current.name === 'prospective', 'only a prospective replica may become a candidate', {
      from: this.current.name,
    });
    this.voted = this.self;
    this.enter(this.candidate(this.epoch + 1, nowMs));
  }

  becomeLeader(epochStartOffset: Offset, nowMs: number): Leader {
    invariant(this.current.name === 'candidate', 'only a candidate may become leader', { from: this.current.name });
    this.eagerAttemptsLeft = 0;
    const leader = new Leader(this.epoch, epochStartOffset, nowMs, this.self);
    this.enter(leader);
    return leader;
  }

  becomeFollower(epoch: number, leader: KnownLeader, nowMs: number): void {
    invariant(
      epoch > this.epoch || (epoch === this.epoch && this.current.name !== 'leader'),
      'transition to follower must not lower the epoch, and a leader must raise it',
      {
        from: this.current.name,
        epoch,
      },
    );
    if (epoch > this.epoch) this.voted = undefined;
    this.enter(this.follower(epoch, leader, nowMs));
  }

  becomeResigned(preferredCandidates: readonly ReplicaKey[], nowMs: number): void {
    invariant(this.current.name === 'leader', 'only a leader may resign', { from: this.current.name });
    const unnotified = this.history.latest.ids.filter((id) => id !== this.self.id);
    const deadlineMs = this.isOnlyVoter ? nowMs : nowMs + this.timing.electionTimeoutMs();
    this.enter(this.resigned(this.epoch, deadlineMs, preferredCandidates, unnotified));
  }

  /** Adjusts the role after a voter set change, which may have added or removed this replica. */
  votersChanged(nowMs: number): void {
    const role = this.current;
    if (role.name === 'unattached') {
      if (Number.isFinite(role.electionDeadlineMs) === this.canBecomeCandidate) return;
      const electionDeadlineMs = this.canBecomeCandidate ? nowMs + this.timing.electionTimeoutMs() : Infinity;
      this.enter({ ...role, electionDeadlineMs });
    } else if ((role.name === 'prospective' || role.name === 'candidate') && !this.canBecomeCandidate) {
      const leaderId = role.name === 'prospective' ? role.leader?.id : undefined;
      this.enter({ name: 'unattached', epoch: role.epoch, leaderId, electionDeadlineMs: Infinity });
    }
  }

  private enter(role: Role): void {
    const before = this.current;
    invariant(role.epoch >= before.epoch, 'the epoch must not decrease', { from: before.epoch, to: role.epoch });
    this.current = role;
    this.environment.persist(this.state);
    this.environment.roleChanged(before);
  }

  /**
   * Returns the election deadline for the unattached role. An epoch bump keeps a running deadline, so that repeated
   * candidates with stale logs cannot keep an up-to-date voter from starting an election.
   */
  private unattachedDeadlineMs(epoch: number, nowMs: number): number {
    if (!this.canBecomeCandidate) return Infinity;
    const from = this.current;
    if (epoch > from.epoch && from.name !== 'follower' && from.name !== 'leader') return from.electionDeadlineMs;
    return nowMs + (this.eagerAttemptsLeft > 0 ? this.timing.retryJitterMs() : this.timing.electionTimeoutMs());
  }

  /**
   * Creates the ballot with the last known leader at the end: it may be dead, and connecting to it must not delay the
   * requests to the other voters.
   */
  private newEpochElection(): EpochElection {
    const { ids, majority } = this.history.latest;
    const { leaderId } = this;
    const inOrder = [...ids.filter((id) => id !== leaderId), ...ids.filter((id) => id === leaderId)];
    return new EpochElection(inOrder, this.self.id, majority);
  }

  private candidate(epoch: number, nowMs: number): Candidate {
    const electionDeadlineMs = nowMs + this.timing.electionTimeoutMs();
    return { name: 'candidate', epoch, ballot: this.newEpochElection(), electionDeadlineMs, isShortened: false };
  }

  private follower(epoch: number, leader: KnownLeader, nowMs: number): Follower {
    return {
      name: 'follower',
      epoch,
      leader,
      fetchDeadlineMs: nowMs + this.settings.fetchTimeoutMs,
      heartbeatDueMs: nowMs + heartbeatIntervalMs(this.settings.fetchTimeoutMs),
      stallGraceEndMs: -Infinity,
      hasFetched: false,
      readRound: undefined,
      isLeaderSuspect: false,
      suspicionDeadlineMs: undefined,
      triesOtherNodes: false,
      isAnnounced: false,
      ownVoterDueMs: nowMs,
    };
  }

  private resigned(
    epoch: number,
    electionDeadlineMs: number,
    preferredCandidates: readonly ReplicaKey[],
    unnotified: readonly number[],
  ): Resigned {
    return {
      name: 'resigned',
      epoch,
      electionDeadlineMs,
      preferredCandidates,
      unnotified: new Set(unnotified),
      unreachable: new Set(),
    };
  }
}
