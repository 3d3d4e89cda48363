import { Map } from 'immutable';
import type { Uuid } from '@milena/model';
import { NO_PARTITIONS, type OwnedPartitions, type Partitions } from './partitions';

/**
 * State of a consumer group (KIP-848). Assigning: a new target assignment has to be computed. Reconciling: some members
 * have not reached their target assignment yet.
 */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

/** An assignment protocol that a member supports, as listed in its JoinGroup request. */
export interface GroupProtocol {
  readonly name: string;
  /** Opaque metadata for the group leader, stored unchanged. For consumers, a ConsumerProtocolSubscription. */
  readonly metadata: Buffer;
}

/** Metadata of a consumer group member that uses the classic protocol. */
export interface ClassicMemberMetadata {
  readonly sessionTimeoutMs: number;
  /** Supported protocols in order of preference; never empty. */
  readonly protocols: readonly GroupProtocol[];
}

/** Metadata and subscription of a consumer group member, as sent in its heartbeats. */
export interface ConsumerMember {
  readonly instanceId?: string;
  readonly rackId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly topicNames: readonly string[];
  /** Subscribed regular expression, matched against the entire topic name; empty for none. */
  readonly topicPattern: string;
  readonly serverAssignor?: string;
  /** Set for members that use the classic protocol. */
  readonly classic?: ClassicMemberMetadata;
}

/**
 * Reconciliation state of a member.
 * - stable: it owns its full assignment for its epoch.
 * - unrevoked: it must revoke partitions, and stays in its epoch until it has.
 * - unreleased: other members still own partitions of its target assignment.
 * - unknown: a state written by a later version of Kafka.
 */
export type MemberState = 'stable' | 'unrevoked' | 'unreleased' | 'unknown';

/** The current assignment of a consumer group member, with its epoch and reconciliation state. */
export interface CurrentAssignment {
  /** The member epoch; -2 for a static member that has left temporarily. */
  readonly epoch: number;
  /** The previous member epoch, which a member still sends if it missed a heartbeat response. */
  readonly previousEpoch: number;
  readonly state: MemberState;
  readonly assigned: OwnedPartitions;
  /** Partitions pending revocation. No other member is assigned them until they are revoked. */
  readonly revoking: OwnedPartitions;
}

/** The topics that a subscribed regular expression matched. */
export interface ResolvedPattern {
  readonly topics: readonly string[];
  /** Version of the cluster metadata against which the expression was resolved. */
  readonly version: number;
  readonly timestamp: number;
}

/** A consumer group (KIP-848) replayed from its records: one part per record type, plus derived indexes. */
export interface ConsumerGroup {
  /** The group epoch, bumped whenever a new target assignment is needed. */
  readonly epoch: number;
  /** Hash of the subscribed topics' metadata at the start of the group epoch. */
  readonly topicsHash: number;
  /** The group epoch for which the target assignment was last computed. */
  readonly assignmentEpoch: number;
  /** Wall-clock time of the last target assignment, in ms; 0 if the next one may be computed at once. */
  readonly assignedAtMs: number;
  readonly members: Map<string, ConsumerMember>;
  readonly positions: Map<string, CurrentAssignment>;
  /** Target assignment by member id. */
  readonly targets: Map<string, Partitions>;
  readonly patterns: Map<string, ResolvedPattern>;
  /** The id of the member that owns each partition or has yet to revoke it, by `ownerKey`. */
  readonly owners: Map<string, string>;
  /** Member ids by instance id. */
  readonly staticMembers: Map<string, string>;
}

/** The state of a consumer group before its first record. */
export const NEW_GROUP: ConsumerGroup = {
  epoch: 1,
  topicsHash: 0,
  assignmentEpoch: 1,
  assignedAtMs: 0,
  members: Map(),
  positions: Map(),
  targets: Map(),
  patterns: Map(),
  owners: Map(),
  staticMembers: Map(),
};

/** The initial, empty assignment of a new member. */
export const INITIAL_ASSIGNMENT: CurrentAssignment = {
  epoch: 0,
  previousEpoch: 0,
  state: 'stable',
  assigned: NO_PARTITIONS,
  revoking: NO_PARTITIONS,
};

/** Returns the key of a partition in `ConsumerGroup.owners`. */
export function ownerKey(topicId: Uuid, partition: number): string {
  return `${topicId}${partition}`;
}

/** Returns the state of a consumer group as ListGroups and ConsumerGroupDescribe report it. */
export function stateOf({ members, epoch, assignmentEpoch, positions }: ConsumerGroup): ConsumerGroupState {
  if (members.isEmpty()) return 'Empty';
  if (epoch > assignmentEpoch) return 'Assigning';
  for (const memberId of members.keys()) {
    const position = positions.get(memberId);
    if (position?.state !== 'stable' || position.epoch !== assignmentEpoch) return 'Reconciling';
  }
  return 'Stable';
}
