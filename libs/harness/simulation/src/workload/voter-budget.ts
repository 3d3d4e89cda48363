import type { VoterEntry } from '@milena/record-batch';
import type { VoterChanges } from '../checkers/voter-changes';
import type { ControllerNode } from '../nodes/controller-node';
import { voterName, type LoggedVoters } from '../voters-in-log';
import type { World } from '../world';

/**
 * How long a request with an unknown outcome may still take effect, given pauses, partitions and the leader's timeout.
 */
const UNSURE_MS = 15_000;

/** The parts of a controller that `VoterBudget` needs: its voter identity and the state of its disk. */
export type BudgetedNode = Pick<ControllerNode, 'asVoter' | 'hasAllData' | 'votersOnDisk'>;

/**
 * Limits voter removals and disk losses to what Raft tolerates: every voter set that is or may come into effect keeps a
 * majority with intact disks, whatever the outcome of the changes in progress. A non-voter that lacks data counts too,
 * because it may be joining while its corruption is still undetected.
 */
export class VoterBudget {
  /** Voters whose removal may still take effect, and until when. */
  readonly #unsure = new Map<string, number>();

  constructor(
    private readonly world: World,
    private readonly nodes: readonly BudgetedNode[],
    private readonly known: Pick<VoterChanges, 'committedEnd' | 'committedSet'>,
  ) {}

  /**
   * The latest committed voter set, followed by the uncommitted sets of all logs, oldest first. Other sets below the
   * committed end are ignored: they may be in a divergent tail, which the next leader truncates.
   */
  get sets(): readonly LoggedVoters[] {
    const all = this.nodes.flatMap((node) => node.votersOnDisk()).toSorted((left, right) => left.offset - right.offset);
    const { committedEnd, committedSet = all[0] } = this.known;
    return [
      ...(committedSet === undefined ? [] : [committedSet]),
      ...all.filter(({ offset }) => offset >= committedEnd),
    ];
  }

  /** Whether the voter's disk has not been replaced. */
  isIntact(voter: VoterEntry): boolean {
    return this.nodes.some((node) => voterName(node.asVoter) === voterName(voter));
  }

  /** Records that the removal of a voter was requested and its outcome is unknown. */
  isUnsure(voter: VoterEntry): void {
    this.#unsure.set(voterName(voter), this.world.time.nowMs() + UNSURE_MS);
  }

  /** Records that the removal of a voter has completed or was definitely rejected. */
  isSettled(voter: VoterEntry): void {
    this.#unsure.delete(voterName(voter));
  }

  /** Whether the quorum tolerates the removal of this voter. */
  mayRemove(voter: VoterEntry): boolean {
    const name = voterName(voter);
    return this.sets.every(({ voters }) => this.#survives(voters.filter((each) => voterName(each) !== name)));
  }

  /** Whether the quorum tolerates the loss of this controller's disk. */
  mayLose(node: BudgetedNode): boolean {
    const name = voterName(node.asVoter);
    return this.sets.every(({ voters }) => {
      // A non-voter may be becoming a voter right now.
      const grown = voters.some((each) => voterName(each) === name) ? voters : [...voters, { ...node.asVoter, ...NEW }];
      return this.#survives(grown, name);
    });
  }

  /** Whether the voter's disk still exists and has everything that the voter ever acknowledged. */
  #hasAllData(voter: VoterEntry): boolean {
    return this.nodes.some((node) => node.hasAllData && voterName(node.asVoter) === voterName(voter));
  }

  /**
   * Whether `voters` keep a majority without `lost`, whether or not the pending removals take effect. A voter whose
   * addition is uncommitted does not count: the log that it has fetched may prevent it from granting the needed vote,
   * and it may not know that it can be a candidate itself.
   */
  #survives(voters: readonly VoterEntry[], lost?: string): boolean {
    const nowMs = this.world.time.nowMs();
    const settled = (this.sets[0]?.voters ?? []).map(voterName);
    const intact = voters.filter((voter) => {
      const name = voterName(voter);
      return name !== lost && settled.includes(name) && this.#hasAllData(voter);
    });
    const names = voters.map(voterName);
    const newcomers = this.nodes.filter(
      ({ hasAllData: isIntact, asVoter }) => !isIntact && !names.includes(voterName(asVoter)),
    ).length;
    const unsure = intact.filter((voter) => (this.#unsure.get(voterName(voter)) ?? 0) > nowMs).length;
    return (intact.length - unsure) * 2 > voters.length + newcomers - unsure;
  }
}

const NEW = { kraftVersionMin: 0, kraftVersionMax: 1 };
