import { Map } from 'immutable';
import type { Uuid } from '@milena/model';
import { NO_PARTITIONS, type HeldPartitions, type Partitions } from './partitions';

/**
 * State of a group of the KIP-848 protocol. Assigning: partitions have to be shared anew. Reconciling: members have not all
 * followed yet.
 */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

/** One way of sharing partitions that a member offers, in order of preference. */
export interface GroupProtocol {
  readonly name: string;
  /** What the member tells the group's leader; opaque here, and kept as it is. For consumers a ConsumerProtocolSubscription. */
  readonly metadata: Buffer;
}

/** What a member speaks the classic protocol with. */
export interface ClassicTraits {
  readonly sessionTimeoutMs: number;
  /** In order of preference; not empty. */
  readonly protocols: readonly GroupProtocol[];
}

/** What a member says of itself. */
export interface ConsumerMember {
  readonly instanceId?: string;
  readonly rackId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly topicNames: readonly string[];
  /** Topics whose whole names match are read too; empty for none. */
  readonly topicPattern: string;
  readonly serverAssignor?: string;
  /** Set for members that speak the classic protocol. */
  readonly classic?: ClassicTraits;
}

/**
 * How far a member has followed the group. stable: it has all it is to have in its epoch. unrevoked: it still has to let go
 * of partitions, and stays in its epoch until it has. unreleased: others still have partitions that it is to have. unknown: what
 * a later version of Kafka may write.
 */
export type MemberState = 'stable' | 'unrevoked' | 'unreleased' | 'unknown';

/** What a member has. */
export interface MemberPosition {
  /** The epoch the member is in; -2 for a static member that went away for a while. */
  readonly epoch: number;
  /** The one before: a member that missed an answer comes with it. */
  readonly previousEpoch: number;
  readonly state: MemberState;
  readonly assigned: HeldPartitions;
  /** What it was told to let go; nobody else is given it before. */
  readonly revoking: HeldPartitions;
}

/** The topics that a pattern meant. */
export interface ResolvedPattern {
  readonly topics: readonly string[];
  /** Version of the metadata they were looked up in. */
  readonly version: number;
  readonly timestamp: number;
}

/** A group of the KIP-848 protocol as its records tell it, one part per kind of record, and what follows from them. */
export interface ConsumerGroup {
  /** Grows whenever partitions have to be shared anew. */
  readonly epoch: number;
  /** Of the topics that members read, when the epoch began. */
  readonly topicsHash: number;
  /** The epoch for which partitions were shared last. */
  readonly assignmentEpoch: number;
  /** Wall clock of that, milliseconds; 0 when the next time need not wait. */
  readonly assignedAtMs: number;
  readonly members: Map<string, ConsumerMember>;
  readonly positions: Map<string, MemberPosition>;
  /** What each member is to have in the end. */
  readonly targets: Map<string, Partitions>;
  readonly patterns: Map<string, ResolvedPattern>;
  /** Who has a partition or still has to let it go, by `ownerKey`. */
  readonly owners: Map<string, string>;
  /** Member ids by instance id. */
  readonly staticMembers: Map<string, string>;
}

/** A group before its first record. */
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

/** What a member has before it was ever given anything. */
export const NEW_POSITION: MemberPosition = {
  epoch: 0,
  previousEpoch: 0,
  state: 'stable',
  assigned: NO_PARTITIONS,
  revoking: NO_PARTITIONS,
};

/** Where `owners` has a partition. */
export function ownerKey(topicId: Uuid, partition: number): string {
  return `${topicId}${partition}`;
}

/** State of a group as administrators see it. */
export function stateOf({ members, epoch, assignmentEpoch, positions }: ConsumerGroup): ConsumerGroupState {
  if (members.isEmpty()) return 'Empty';
  if (epoch > assignmentEpoch) return 'Assigning';
  for (const memberId of members.keys()) {
    const position = positions.get(memberId);
    if (position?.state !== 'stable' || position.epoch !== assignmentEpoch) return 'Reconciling';
  }
  return 'Stable';
}
