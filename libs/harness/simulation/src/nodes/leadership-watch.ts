import type { RaftDriver } from '@milena/raft-driver';
import type { VoterEntry } from '@milena/record-batch';
import type { LeaderFiles } from '../checkers/leader-completeness';
import type { QuorumCheckers } from '../checkers/quorum-checkers';
import type { ReplicaOfVoters } from '../checkers/voter-changes';
import type { RoleAndVote } from '../checkers/election-legitimacy';
import type { Machine } from '../machine';
import type { BatchMark } from '../read-log';
import { voterName, type LoggedVoters, type VotersInLog } from '../voters-in-log';
import type { World } from '../world';

/** Options of `LeadershipWatch`. */
export interface LeadershipWatchOptions {
  readonly world: World;
  readonly machine: Machine;
  readonly voterId: number;
  readonly checkers: QuorumCheckers;
  /** Reads the voter sets from the controller's log files. */
  readonly voters: VotersInLog;
  /** Returns the voters with their directory ids, for a static quorum, which identifies voters by node id only. */
  staticVoters(): readonly Pick<VoterEntry, 'voterId' | 'directoryId'>[];
  /** Returns the batches in the log files; undefined while the node is down, recovering or corrupt. */
  log(): readonly BatchMark[] | undefined;
  files(): LeaderFiles | undefined;
}

/** One incarnation of a controller process. */
interface WatchedIncarnation {
  readonly driver: RaftDriver;
  readonly directoryId: string;
  readonly standing: RoleAndVote;
}

/** Reports the state of one controller to the quorum checkers after each event. */
export class LeadershipWatch {
  #incarnation: WatchedIncarnation | undefined;
  #leadership: { readonly epoch: number; readonly sinceMs: number } | undefined;
  #highWatermark = 0;
  #logEnd = 0;
  #sets: readonly LoggedVoters[] = [];
  #setsChangedMs = 0;

  constructor(private readonly options: LeadershipWatchOptions) {}

  /** Resets the state for a new incarnation. */
  starts(incarnation: WatchedIncarnation): void {
    this.#incarnation = incarnation;
    this.#leadership = undefined;
    this.#highWatermark = 0;
    this.#logEnd = 0;
    this.options.voters.forget();
  }

  /** Checks the controller after an event. */
  observe(): void {
    const { machine, world, voterId, checkers } = this.options;
    const incarnation = this.#incarnation;
    // A corrupt disk cannot be trusted until the process has examined it.
    if (incarnation === undefined || !machine.isAwake || machine.decay.isCorrupt) return;
    const { driver, standing } = incarnation;
    const { leaderId, epoch } = driver.leader();
    const highWatermark = driver.highWatermark() ?? 0;
    const isLeading = leaderId === voterId;
    checkers.whoVotes.checkEpoch(epoch, { host: machine.host, voterId }, standing);
    const logEnd = driver.logEndOffset();
    if (logEnd < this.#logEnd) world.mark('a follower threw away a divergent tail');
    const before = this.#sets;
    // A snapshot from the leader can replace a divergent log that has the same end offset.
    const isSameLog = logEnd === this.#logEnd && highWatermark === this.#highWatermark;
    const sets = isSameLog ? before : this.options.voters.upTo(logEnd);
    this.#logEnd = logEnd;
    // Record the commit first: a leader may commit one change and begin the next in the same event.
    if (highWatermark !== this.#highWatermark) checkers.voterChanges.committed(highWatermark, sets);
    if (sets !== before) this.#votersChange(incarnation, sets, isLeading);
    if (isLeading) return this.#checkLeader({ epoch, highWatermark, before });
    // A leader may commit and resign in one event.
    if (highWatermark !== this.#highWatermark) this.#committed(highWatermark, before);
    if (this.#leadership !== undefined) this.#stepsDown(epoch);
  }

  #votersChange(incarnation: WatchedIncarnation, sets: readonly LoggedVoters[], isLeading: boolean): void {
    const { checkers, world } = this.options;
    this.#sets = sets;
    this.#setsChangedMs = world.time.nowMs();
    checkers.voterChanges.changed(this.#replica(incarnation, isLeading), () =>
      this.#effectiveVoters(incarnation.driver),
    );
  }

  #replica({ directoryId }: WatchedIncarnation, isLeading: boolean): ReplicaOfVoters {
    const { machine, voterId } = this.options;
    return { host: machine.host, voterId, directoryId, isLeading, sets: this.#sets };
  }

  #checkLeader(now: {
    readonly epoch: number;
    readonly highWatermark: number;
    readonly before: readonly LoggedVoters[];
  }): void {
    const { world, checkers, voterId, machine, files, log } = this.options;
    const { host } = machine;
    const { epoch, highWatermark } = now;
    const incarnation = this.#incarnation;
    if (this.#leadership?.epoch !== epoch && incarnation !== undefined) {
      this.#leadership = { epoch, sinceMs: world.time.nowMs() };
      checkers.electionSafety.leads(voterId, epoch);
      checkers.whoVotes.leads(this.#replica(incarnation, true), epoch, highWatermark);
      checkers.leaderCompleteness.leads(host, epoch, files);
    }
    if (highWatermark !== this.#highWatermark) this.#committed(highWatermark, now.before);
    checkers.deposedLeaders.leads(voterId, epoch, machine.worksSinceMs);
    checkers.ownEpochCommit.leads({ nodeId: voterId, epoch, highWatermark, log });
    const sinceMs = Math.max(this.#leadership?.sinceMs ?? 0, machine.worksSinceMs, this.#setsChangedMs);
    checkers.checkQuorum.leads(host, sinceMs, this.#sets.at(-1)?.voters ?? []);
  }

  #committed(highWatermark: number, before: readonly LoggedVoters[]): void {
    const { durableCommit } = this.options.checkers;
    // If the voter set changed in this event, the previous set may have made the commit.
    const sets = [this.#sets.at(-1), before.at(-1)].map((set) => set?.voters ?? []);
    const move = { node: this.options.machine.host, from: this.#highWatermark, to: highWatermark, sets };
    this.#highWatermark = highWatermark;
    if (this.#leadership === undefined) durableCommit.followed(move);
    else durableCommit.moved(move);
  }

  #stepsDown(epoch: number): void {
    const { world, machine, checkers } = this.options;
    if (this.#leadership?.epoch === epoch) world.mark('a leader stepped down because no majority fetched from it');
    const isSucceeded = checkers.electionSafety.latestEpoch > (this.#leadership?.epoch ?? Infinity);
    if (isSucceeded && world.time.nowMs() - machine.wokenAtMs < 50)
      world.mark('a leader was woken after another was elected');
    this.#leadership = undefined;
  }

  /** Returns the voters that the leader currently uses. */
  #effectiveVoters(driver: RaftDriver): readonly string[] {
    const known = new Map(this.options.staticVoters().map(({ voterId, directoryId }) => [voterId, directoryId]));
    const { voters } = driver.describe();
    return voters.map(({ id, directoryId = known.get(id) ?? '' }) => voterName({ voterId: id, directoryId }));
  }
}
