import {
  hasDirectory,
  isActiveBroker,
  partitionAfter,
  type LeaderRecoveryState,
  type MetadataImage,
  type PartitionChangeRecord,
  type PartitionState,
} from '@milena/metadata';
import { failure, success, type Failure, type Offset, NO_OFFSET, type Result, type Uuid } from '@milena/model';
import { defaultDirectory } from '../cluster/default-directory';
import { checkBrokerEpoch } from '../cluster/check-broker-epoch';
import type { ControllerDefaults } from '../controller-defaults';
import { decide, errorOf, type Decision } from '../decision';
import { endedThrottleRecords } from './ended-throttle-records';
import { partitionChange } from './partition-change';
import { partitionRules, type PartitionRules } from './partition-rules';

/** A member of a proposed ISR. `brokerEpoch` is the one the leader saw in its fetches, -1 when it saw none (KIP-903). */
export interface IsrMember {
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

/** The change proposed for one partition. */
export interface AlterPartitionProposal {
  readonly partition: number;
  readonly leaderEpoch: number;
  /** The partition epoch on which the proposal is based. */
  readonly partitionEpoch: number;
  readonly newIsr: readonly IsrMember[];
  readonly leaderRecoveryState: LeaderRecoveryState;
  /** The `min.insync.replicas` that the leader currently applies; 0 if it does not report one. */
  readonly minInsyncReplicas: number;
  /** The leader has corrupt data or a stalled disk. Another ISR member becomes leader if one can; the sender stays in the ISR. */
  readonly resigns?: boolean;
}

/** AlterPartition (KIP-497): a leader proposes ISR changes. */
export interface AlterPartitionRequest {
  readonly principal: string;
  readonly brokerId: number;
  readonly brokerEpoch: number;
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly AlterPartitionProposal[] }[];
}

/** The result of one ISR proposal: the new partition state, or an error. */
export interface AlterPartitionOutcome {
  readonly partition: number;
  readonly result: Result<AlteredPartition>;
}

/** The partition state that AlterPartition returns to the leader. */
export type AlteredPartition = Pick<
  PartitionState,
  'leader' | 'leaderEpoch' | 'isr' | 'leaderRecoveryState' | 'partitionEpoch'
>;

/** AlterPartition response. */
export interface AlterPartitionResponse {
  readonly topics: readonly { readonly topicId: Uuid; readonly partitions: readonly AlterPartitionOutcome[] }[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/**
 * Handles AlterPartition. Proposals fail independently, and only one per partition is allowed, because all are checked
 * against the same image. The entire request fails only if the sender's broker epoch is not current. The checks run in
 * KRaft's order; the error shows the leader whether it or this controller is behind.
 *
 * After INELIGIBLE_REPLICA, a leader stops waiting for the proposed member. A delayed copy of the proposal could arrive
 * when that broker is unfenced again but has missed records, so this rejection bumps the partition epoch.
 */
export function alterPartition(
  image: MetadataImage,
  request: AlterPartitionRequest,
  { defaults }: { readonly defaults: ControllerDefaults },
): Decision<Result<AlterPartitionResponse>> {
  const checked = checkBrokerEpoch(image, request);
  if (!checked.ok) return decide([], checked);
  const records: PartitionChangeRecord[] = [];
  const decided = new Set<string>();
  const topics = request.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map((proposal): AlterPartitionOutcome => {
      const { partition } = proposal;
      const name = `${topicId}-${partition}`;
      const rejection = decided.has(name)
        ? errorOf('INVALID_REQUEST', `duplicate partition ${name} in the request`)
        : proposalError(image, request.brokerId, topicId, proposal);
      decided.add(name);
      if (rejection?.code === 'INELIGIBLE_REPLICA' && mayBecomeEligible(image, proposal)) {
        records.push({ type: 'PartitionChangeRecord', topicId, partitionId: partition });
      }
      if (rejection !== undefined) return { partition, result: { ok: false, error: rejection } };
      return { partition, result: accept(image, topicId, proposal, defaults, records) };
    }),
  }));
  const completed = records
    .filter(({ addingReplicas }) => addingReplicas?.length === 0)
    .map(({ topicId }) => image.topicById(topicId));
  return {
    records: [...records, ...endedThrottleRecords(image, completed, records)],
    respond: (appended) => success({ topics, metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
  };
}

function proposalError(
  image: MetadataImage,
  sender: number,
  topicId: Uuid,
  proposal: AlterPartitionProposal,
): Failure | undefined {
  if (image.topicById(topicId) === undefined) return errorOf('UNKNOWN_TOPIC_ID', `there is no topic ${topicId}`);
  const state = image.partition(topicId, proposal.partition);
  if (state === undefined) {
    return errorOf('UNKNOWN_TOPIC_OR_PARTITION', `topic ${topicId} has no partition ${proposal.partition}`);
  }
  return epochError(state, sender, proposal) ?? isrError(state, proposal) ?? ineligibleReplicaError(image, proposal);
}

function epochError(state: PartitionState, sender: number, proposal: AlterPartitionProposal): Failure | undefined {
  const { leaderEpoch, partitionEpoch } = proposal;
  if (leaderEpoch > state.leaderEpoch || partitionEpoch > state.partitionEpoch) {
    return errorOf('NOT_CONTROLLER', 'the request has a newer leader or partition epoch than this controller');
  }
  if (leaderEpoch < state.leaderEpoch) {
    return errorOf(
      'FENCED_LEADER_EPOCH',
      `leader epoch ${leaderEpoch} is stale; the current epoch is ${state.leaderEpoch}`,
    );
  }
  if (sender !== state.leader) return errorOf('INVALID_REQUEST', `broker ${sender} is not the leader`);
  if (partitionEpoch < state.partitionEpoch) {
    return errorOf('INVALID_UPDATE_VERSION', `partition epoch is ${state.partitionEpoch}, not ${partitionEpoch}`);
  }
  return undefined;
}

function isrError(state: PartitionState, { newIsr, leaderRecoveryState }: AlterPartitionProposal): Failure | undefined {
  const ids = newIsr.map(({ brokerId }) => brokerId);
  if (new Set(ids).size < ids.length || !ids.every((id) => state.replicas.includes(id))) {
    return errorOf(
      'INVALID_REQUEST',
      `ISR [${ids.join()}] has duplicates or is not a subset of the replicas [${state.replicas.join()}]`,
    );
  }
  if (!ids.includes(state.leader)) {
    return errorOf('INVALID_REQUEST', `ISR [${ids.join()}] does not contain the leader ${state.leader}`);
  }
  if (leaderRecoveryState === 'RECOVERING') {
    if (ids.length > 1) return errorOf('INVALID_REQUEST', 'a recovering leader must be the only member of the ISR');
    if (state.leaderRecoveryState === 'RECOVERED') {
      return errorOf('INVALID_REQUEST', 'the leader recovery state cannot change from RECOVERED to RECOVERING');
    }
  }
  return undefined;
}

function ineligibleReplicaError(image: MetadataImage, { newIsr }: AlterPartitionProposal): Failure | undefined {
  for (const { brokerId, brokerEpoch } of newIsr) {
    const broker = image.broker(brokerId);
    const ineligible = (reason: string) => errorOf('INELIGIBLE_REPLICA', `broker ${brokerId} ${reason}`);
    if (broker === undefined) return ineligible('is not registered');
    if (!isActiveBroker(broker)) return ineligible(broker.fenced ? 'is fenced' : 'is shutting down');
    if (brokerEpoch !== -1 && brokerEpoch !== broker.epoch) {
      return ineligible(`was proposed with broker epoch ${brokerEpoch}, but its current epoch is ${broker.epoch}`);
    }
  }
  return undefined;
}

/** Whether the same proposal could be accepted later, because it contains no stale broker epoch. */
function mayBecomeEligible(image: MetadataImage, { newIsr }: AlterPartitionProposal): boolean {
  return newIsr.every(
    ({ brokerId, brokerEpoch }) => brokerEpoch === -1 || brokerEpoch === image.broker(brokerId)?.epoch,
  );
}

/**
 * The partition rules for a proposal. A leader that has not yet applied an increase of min.insync.replicas still
 * commits with the old value, and a replica that it drops from the ISR may miss those records. So the smaller of the
 * leader's and the controller's values is used.
 */
function rulesFor(
  image: MetadataImage,
  topicId: Uuid,
  { minInsyncReplicas }: AlterPartitionProposal,
  defaults: ControllerDefaults,
): PartitionRules {
  const rules = partitionRules(image, defaults)(image.topicById(topicId)?.name ?? '');
  return { ...rules, minInsyncReplicas: Math.min(rules.minInsyncReplicas, minInsyncReplicas) };
}

/**
 * Returns the partition state after an accepted proposal, and adds its record, if any, to `records`. Fails with
 * NEW_LEADER_ELECTED if the new ISR completes a reassignment that removes the sender, or lets another
 * replica take over from a sender that resigns or is in maintenance mode. The sender must then fetch metadata.
 */
function accept(
  image: MetadataImage,
  topicId: Uuid,
  proposal: AlterPartitionProposal,
  defaults: ControllerDefaults,
  records: PartitionChangeRecord[],
): Result<AlteredPartition> {
  const before = image.partition(topicId, proposal.partition) as PartitionState;
  const members = new Set(proposal.newIsr.map(({ brokerId }) => brokerId));
  const rules = rulesFor(image, topicId, proposal, defaults);
  // The election treats a leader that resigns like one in maintenance mode: it stays only if no other replica can lead.
  const isInMaintenance = (id: number): boolean => id === before.leader || rules.isInMaintenance(id);
  const record = partitionChange({
    topicId,
    partitionId: proposal.partition,
    before,
    target: {
      isr: sameMembers(before.isr, members) ? before.isr : before.replicas.filter((id) => members.has(id)),
      directories: currentDirectories(image, before, members),
      leaderRecoveryState: proposal.leaderRecoveryState,
    },
    rules: proposal.resigns === true ? { ...rules, isInMaintenance } : rules,
  });
  if (record !== undefined) records.push(record);
  const { leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch } = partitionAfter(before, record);
  if (leader !== before.leader)
    return failure('NEW_LEADER_ELECTED', `the ISR change made broker ${leader} the new leader`);
  return success({ leader, leaderEpoch, isr, leaderRecoveryState, partitionEpoch });
}

/**
 * Replacements for offline directories of ISR members: an in-sync replica must be in one of its broker's current ones.
 */
function currentDirectories(
  image: MetadataImage,
  before: PartitionState,
  members: ReadonlySet<number>,
): ReadonlyMap<number, Uuid> {
  const moved = before.replicas.filter((id, index) => {
    const directory = before.directories[index];
    return members.has(id) && directory !== undefined && !hasDirectory(image.broker(id), directory);
  });
  return new Map(moved.map((id) => [id, defaultDirectory(image.broker(id))]));
}

function sameMembers(isr: readonly number[], members: ReadonlySet<number>): boolean {
  return isr.length === members.size && isr.every((id) => members.has(id));
}
