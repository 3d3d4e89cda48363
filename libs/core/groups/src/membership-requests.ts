import type { GroupProtocol } from '@milena/group-metadata';
import type { ErrorName } from '@milena/model';

/** A JoinGroup request, with which a client joins the next generation of a classic group. */
export interface JoinGroupRequest {
  readonly groupId: string;
  /** Empty for a member that has no id yet. */
  readonly memberId: string;
  /** Set by static members (KIP-345). */
  readonly groupInstanceId?: string;
  readonly clientId: string;
  /** The client's address as group descriptions show it, such as `/10.0.0.7`. */
  readonly clientHost: string;
  readonly protocolType: string;
  readonly protocols: readonly GroupProtocol[];
  readonly sessionTimeoutMs: number;
  /** How long the group waits for this member to rejoin. For JoinGroup v0, the session timeout. */
  readonly rebalanceTimeoutMs: number;
  /** Whether a dynamic member without an id gets MEMBER_ID_REQUIRED and must rejoin (KIP-394; JoinGroup v4+). */
  readonly requiresKnownMemberId: boolean;
  /** Whether a returning static leader can be instructed to skip the assignment (KIP-814; JoinGroup v9+). */
  readonly supportsSkippingAssignment: boolean;
  /** Why the member joins, for the log (KIP-800). */
  readonly reason?: string;
}

/** A member as listed in the leader's JoinGroup response. */
export interface JoinedMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  /** The member's metadata for the selected protocol. */
  readonly metadata: Buffer;
}

/** A JoinGroup response: the generation that the member joined, or an error. */
export interface JoinGroupResponse {
  readonly error: ErrorName;
  /** -1 on error. */
  readonly generationId: number;
  /** Absent on error. */
  readonly protocolType?: string;
  /** The selected protocol; absent on error. */
  readonly protocolName?: string;
  /** Member id of the group's leader; empty on error. */
  readonly leader: string;
  readonly skipAssignment: boolean;
  /** The member's id. With MEMBER_ID_REQUIRED, the id to rejoin with. */
  readonly memberId: string;
  /** All members, for the leader only; empty for the others. */
  readonly members: readonly JoinedMember[];
}

/** The leader's assignment for one member. */
export interface MemberAssignment {
  readonly memberId: string;
  /** Opaque to the coordinator and stored unchanged. For consumers, a ConsumerProtocolAssignment. */
  readonly assignment: Buffer;
}

/** A SyncGroup request, with which a member fetches its assignment. The leader's request carries all assignments. */
export interface SyncGroupRequest extends HeartbeatRequest {
  /** If set, must match the group's protocol type (KIP-559). */
  readonly protocolType?: string;
  /** If set, must match the selected protocol (KIP-559). */
  readonly protocolName?: string;
  /** The assignments of all members; sent by the leader only. */
  readonly assignments: readonly MemberAssignment[];
}

/** A SyncGroup response: the member's assignment, or an error. */
export interface SyncGroupResponse {
  readonly error: ErrorName;
  /** Absent on error. */
  readonly protocolType?: string;
  /** Absent on error. */
  readonly protocolName?: string;
  /** Empty on error, or if the leader assigned nothing to this member. */
  readonly assignment: Buffer;
}

/** A Heartbeat request of the classic protocol. */
export interface HeartbeatRequest {
  readonly groupId: string;
  readonly generationId: number;
  readonly memberId: string;
  readonly groupInstanceId?: string;
}

/** A Heartbeat response. REBALANCE_IN_PROGRESS means that the member must rejoin. */
export interface HeartbeatResponse {
  readonly error: ErrorName;
}

/** One member that leaves. A static member may be named by its instance id alone, with an empty member id (KIP-345). */
export interface LeavingMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  /** Why the member leaves, for the log (KIP-800). */
  readonly reason?: string;
}

/** A LeaveGroup request. Before version 3 it always names exactly one member. */
export interface LeaveGroupRequest {
  readonly groupId: string;
  readonly members: readonly LeavingMember[];
}

/** The result for one member of a LeaveGroup request. */
export interface LeftMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly error: ErrorName;
}

/** A LeaveGroup response. `members` is empty unless `error` is NONE. */
export interface LeaveGroupResponse {
  readonly error: ErrorName;
  readonly members: readonly LeftMember[];
}
