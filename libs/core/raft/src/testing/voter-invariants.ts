import { matchesReplica, replicaKeyText } from '../voters/replica-key';
import type { VoterSet } from '../voters/voter-set';
import { assertSafety } from './safety-violation';
import type { TestCluster } from './test-cluster';
import type { TestNode } from './test-node';
import { effectiveVoters, votersInLog } from './voters-in-log';

/**
 * Checks the voter rules. R9: the effective voter set is the last one in the log, consecutive sets differ by at most
 * one voter, and at most one change is uncommitted. R10: only a voter, or one whose removal is uncommitted, starts an
 * election, and a pre-vote never raises the epoch.
 */
export class VoterInvariants {
  private highestEpoch = 0;
  private readonly ledBy = new Map<number, number>();
  private readonly checked = new Map<number, { readonly ruling: unknown; readonly contents: unknown }>();

  constructor(
    private readonly cluster: TestCluster,
    private readonly committedCount: () => number,
  ) {}

  /** Checks the voter invariants. Called after every event. */
  check(): void {
    for (const node of this.cluster.nodes.values()) {
      if (node.raft === undefined || node.isInstalling) continue;
      this.checkEpoch(node);
      this.checkRole(node);
      this.checkSets(node);
    }
  }

  private checkEpoch(node: TestNode): void {
    const { role, epoch } = node.raft?.leadership ?? { role: 'unattached', epoch: 0 };
    if (role === 'leader') this.ledBy.set(epoch, node.id);
    if (epoch <= this.highestEpoch) return;
    const isRaisedByElection = role === 'candidate' || role === 'leader' || this.ledBy.get(epoch - 1) === node.id;
    assertSafety(isRaisedByElection, `${node.id} is ${role} in epoch ${epoch}, for which no election was started`);
    this.highestEpoch = epoch;
  }

  private checkRole(node: TestNode): void {
    const role = node.raft?.leadership.role;
    if (role !== 'prospective' && role !== 'candidate') return;
    const sets = votersInLog(node);
    const isUncommitted = (sets.at(-1)?.offset ?? -1) >= (node.raft?.highWatermark ?? 0);
    const mayStand = sets.slice(isUncommitted ? -2 : -1).some(({ voters }) => voters.includes(node.self));
    assertSafety(mayStand, `${replicaKeyText(node.self)} is ${role} but not a voter`);
  }

  private checkSets(node: TestNode): void {
    const ruling = node.raft?.voters;
    const { contents } = node.log;
    const before = this.checked.get(node.id);
    if (before?.ruling === ruling && before?.contents === contents) return;
    this.checked.set(node.id, { ruling, contents });
    const isLogs = ruling !== undefined && changedKeys(ruling, effectiveVoters(node)) === 0;
    assertSafety(isLogs, `the voter set of ${node.id} differs from the last one in its log`);
    this.checkHistory(node);
  }

  private checkHistory(node: TestNode): void {
    const sets = votersInLog(node);
    let uncommitted = 0;
    for (const [index, { voters, offset }] of sets.entries()) {
      const before = sets[index - 1];
      // A new replica may not know the voter set that applied before the start of its log.
      if (before === undefined || before.voters.size === 0 || before.offset < 0) continue;
      const difference = changedKeys(before.voters, voters);
      assertSafety(difference <= 1, `two sets in the log of ${node.id} differ by ${difference} voters`);
      if (difference > 0 && offset >= this.committedCount()) uncommitted += 1;
    }
    const leads = node.raft?.leadership.role === 'leader';
    assertSafety(!leads || uncommitted <= 1, `leader ${node.id} has ${uncommitted} uncommitted voter set changes`);
  }
}

/** Counts the voters that are in exactly one of the two sets. */
function changedKeys(left: VoterSet, right: VoterSet): number {
  const has = (set: VoterSet, key: VoterSet['voters'][number]['key']) =>
    set.voters.some((voter) => voter.key.id === key.id && matchesReplica(voter.key, key));
  const added = right.voters.filter(({ key }) => !has(left, key)).length;
  const removed = left.voters.filter(({ key }) => !has(right, key)).length;
  return added + removed;
}
