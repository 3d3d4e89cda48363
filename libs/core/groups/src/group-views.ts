import type { StreamsGroupState } from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';

/**
 * State of a classic group, spelled as in Kafka's responses.
 * - Empty: no members, only offsets.
 * - PreparingRebalance: waiting for members to join.
 * - CompletingRebalance: waiting for the leader's assignment.
 * - Stable: every member has its assignment or can fetch it.
 * - Dead: the group does not exist or is being deleted.
 */
export type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead';

/** A classic group member as DescribeGroups reports it. */
export interface DescribedMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  /** The member's metadata for the selected protocol; empty if none is selected. */
  readonly metadata: Buffer;
  /** During a rebalance, the assignment of the previous generation. */
  readonly assignment: Buffer;
}

/** A classic group as DescribeGroups reports it. */
export interface GroupDescription {
  readonly error: ErrorName;
  readonly groupId: string;
  /** Dead, with error NONE, for a group that does not exist. */
  readonly state: GroupState;
  /** `consumer` for consumers; empty for a group that only has offsets. */
  readonly protocolType: string;
  /** The selected protocol; empty unless the group is Stable. */
  readonly protocol: string;
  readonly members: readonly DescribedMember[];
}

/** The filters of a ListGroups request. An empty list matches everything. Matching is case-insensitive. */
export interface ListGroupsRequest {
  readonly states: readonly string[];
  /** Group types (KIP-848). */
  readonly types: readonly string[];
}

/** One group in a ListGroups response. */
export interface ListedGroup {
  readonly groupId: string;
  readonly protocolType: string;
  readonly state: GroupState | StreamsGroupState;
  readonly type: 'classic' | 'consumer' | 'share' | 'streams';
  readonly memberCount: number;
}

/** The groups that this broker coordinates, sorted by id. */
export interface ListGroupsResponse {
  /** COORDINATOR_LOAD_IN_PROGRESS while a partition is loading. The groups of loaded partitions are still listed. */
  readonly error: ErrorName;
  readonly groups: readonly ListedGroup[];
}

/** The result of deleting one group. */
export interface DeletedGroup {
  readonly groupId: string;
  readonly error: ErrorName;
}
