import type { World } from '../world';
import { CheckQuorum } from './check-quorum';
import { DeposedLeaders } from './deposed-leaders';
import { CommittedPrefix } from './committed-prefix';
import { DurableCommit } from './durable-commit';
import { DurableVotes } from './durable-votes';
import { ElectionSafety } from './election-safety';
import { LeaderCompleteness } from './leader-completeness';
import { ReferenceMetadata } from './reference-metadata';
import { SingleActiveController } from './single-active-controller';
import { OwnEpochCommit } from './own-epoch-commit';
import { SnapshotContents } from './snapshot-contents';
import { SnapshotFetches } from './snapshot-fetches';
import { VoterChanges } from './voter-changes';
import { ElectionLegitimacy } from './election-legitimacy';

/** The checkers of the controller quorum. A run has one set, shared by all nodes and their incarnations. */
export interface QuorumCheckers {
  readonly electionSafety: ElectionSafety;
  readonly leaderCompleteness: LeaderCompleteness;
  readonly committedPrefix: CommittedPrefix;
  readonly ownEpochCommit: OwnEpochCommit;
  readonly durableCommit: DurableCommit;
  readonly checkQuorum: CheckQuorum;
  readonly durableVotes: DurableVotes;
  readonly voterChanges: VoterChanges;
  readonly whoVotes: ElectionLegitimacy;
  readonly deposedLeaders: DeposedLeaders;
  readonly oneActive: SingleActiveController;
  readonly truth: ReferenceMetadata;
  readonly snapshotContents: SnapshotContents;
  readonly snapshotFetches: SnapshotFetches;
}

/** Creates the checkers of one run. */
export function createQuorumCheckers(world: World): QuorumCheckers {
  const snapshotContents = new SnapshotContents(world);
  const truth = new ReferenceMetadata(world, (batch, image) => snapshotContents.committed(batch, image));
  const voterChanges = new VoterChanges(world);
  const committedPrefix = new CommittedPrefix(world, (batch) => truth.committed(batch));
  return {
    truth,
    committedPrefix,
    snapshotContents,
    snapshotFetches: new SnapshotFetches(world),
    electionSafety: new ElectionSafety(world),
    leaderCompleteness: new LeaderCompleteness(world, () => committedPrefix.last),
    ownEpochCommit: new OwnEpochCommit(world),
    durableCommit: new DurableCommit(world),
    checkQuorum: new CheckQuorum(world),
    voterChanges,
    whoVotes: new ElectionLegitimacy(world),
    durableVotes: new DurableVotes(world),
    deposedLeaders: new DeposedLeaders(world),
    oneActive: new SingleActiveController(world),
  };
}
