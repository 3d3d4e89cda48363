import { changedVoters, voterName, type LoggedVoters } from '../voters-in-log';
import type { World } from '../world';

/** A controller's identity, role and logged voter sets. */
export interface ReplicaOfVoters {
  readonly host: string;
  readonly voterId: number;
  readonly directoryId: string;
  readonly isLeading: boolean;
  /** The voter sets in the controller's log, oldest first. */
  readonly sets: readonly LoggedVoters[];
}

/**
 * Checks R9: consecutive voter sets differ by one voter, so that their majorities overlap; at most one change is
 * uncommitted; and the last set in the log takes effect when it is appended, before it is committed.
 */
export class VoterChanges {
  #committedEnd = 0;
  #committedSet: LoggedVoters | undefined;
  /** The committed voter sets, by the offset of their record. */
  readonly #history = new Map<number, LoggedVoters>();
  /** The voter sets last seen in each host's log. */
  readonly #seen = new Map<string, readonly LoggedVoters[]>();

  constructor(private readonly world: World) {}

  /** The highest high watermark that any controller has had. */
  get committedEnd(): number {
    return this.#committedEnd;
  }

  /** The latest voter set that any controller has known to be committed. */
  get committedSet(): LoggedVoters | undefined {
    return this.#committedSet;
  }

  /** Records the high watermark of a controller whose log has the voter sets `sets`. */
  committed(highWatermark: number, sets: readonly LoggedVoters[]): void {
    this.#committedEnd = Math.max(this.#committedEnd, highWatermark);
    for (const set of sets) if (!set.isInherited && set.offset < highWatermark) this.#history.set(set.offset, set);
    const newest = sets.findLast(({ offset }) => offset < highWatermark);
    if (newest !== undefined && newest.offset >= (this.#committedSet?.offset ?? -1)) this.#committedSet = newest;
  }

  /** Checks a controller whose logged voter sets have changed. `ruling` returns the voters that the leader uses. */
  changed(replica: ReplicaOfVoters, ruling: () => readonly string[]): void {
    const { host, sets, isLeading } = replica;
    const before = this.#seen.get(host) ?? [];
    this.#seen.set(host, sets);
    this.#mark(replica, before);
    let uncommitted = 0;
    for (const [index, { offset, voters, isInherited }] of sets.entries()) {
      const previous = isInherited ? undefined : this.#predecessor(offset, sets[index - 1]);
      if (previous === undefined) continue;
      const changes = changedVoters(previous.voters, voters);
      if (changes.length > 1)
        this.#report(host, `consecutive voter sets differ by ${changes.map(voterName).join(', ')}`);
      if (changes.length > 0 && offset >= this.#committedEnd) uncommitted += 1;
    }
    if (isLeading && uncommitted > 1)
      this.#report(host, `the leader has ${uncommitted} changes that are not committed`);
    if (isLeading) this.#checkEffectiveVoters(host, sets, ruling());
  }

  /** Forgets a node's voter sets, when its disk is replaced or its log is read again from the start. */
  forget(host: string): void {
    this.#seen.delete(host);
  }

  /**
   * Returns the voter set that the record at `offset` replaces; undefined for the quorum's first record,
   * unless the node has the initial voters. `inLog` is the set before it in a node's files. What precedes the log start is committed, but the
   * node's snapshot may be newer than the record.
   */
  #predecessor(offset: number, inLog: LoggedVoters | undefined): LoggedVoters | undefined {
    if (inLog?.isInherited === false) return inLog;
    const earlier = [...this.#history.keys()].filter((each) => each < offset);
    return (
      this.#history.get(Math.max(...earlier)) ?? (inLog !== undefined && inLog.offset < offset ? inLog : undefined)
    );
  }

  #checkEffectiveVoters(host: string, sets: readonly LoggedVoters[], ruling: readonly string[]): void {
    const last = (sets.at(-1)?.voters ?? []).map(voterName).toSorted();
    if (last.join() === ruling.toSorted().join()) return;
    this.#report(host, `the log has the voters ${last.join(', ')}, but the leader uses ${ruling.join(', ')}`);
  }

  #mark({ sets, isLeading, voterId, directoryId }: ReplicaOfVoters, before: readonly LoggedVoters[]): void {
    const last = sets.at(-1);
    const lastBefore = before.at(-1);
    if (last === undefined || lastBefore === undefined) return;
    if (last.offset < lastBefore.offset) this.world.mark('a change of the voters was undone');
    if (last.offset <= lastBefore.offset) return;
    const own = voterName({ voterId, directoryId });
    const votes = last.voters.some((voter) => voterName(voter) === own);
    const voted = lastBefore.voters.some((voter) => voterName(voter) === own);
    if (isLeading && voted && !votes) this.world.mark('a leader removed itself from the voters');
    if (!voted && votes && before.length > 1) this.world.mark('a newcomer became a voter');
  }

  #report(host: string, text: string): void {
    this.world.report('R9 voter changes', `${host}: ${text}`);
  }
}
