import type { GroupProtocol } from '@milena/group-metadata';
import type { Deadline } from '../deadlines';
import type { JoinGroupResponse, SyncGroupResponse } from '../membership-requests';
import type { Respond } from '../outbox';

const NOTHING = Buffer.alloc(0);

/** The attributes that a member sends in JoinGroup. */
export interface MemberAttributes {
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /** Supported protocols in order of preference; never empty. */
  readonly protocols: readonly GroupProtocol[];
}

export class GroupMember {
  traits: MemberAttributes;
  assignment: Buffer = NOTHING;
  /** Set while the member's JoinGroup request waits for the next generation. */
  awaitingJoin: Respond<JoinGroupResponse> | undefined;
  /** Set while the member's SyncGroup request waits for the assignment. */
  awaitingSync: Respond<SyncGroupResponse> | undefined;
  /** True until the member's first generation. Until then its client has no JoinGroup response and cannot heartbeat. */
  isNew = false;

  constructor(
    readonly memberId: string,
    readonly groupInstanceId: string | undefined,
    traits: MemberAttributes,
    /** The session timeout. The member is removed when it expires. */
    readonly session: Deadline,
  ) {
    this.traits = traits;
  }

  /** Returns the member's metadata for a protocol; empty if it does not support the protocol. */
  metadataFor(protocol: string | undefined): Buffer {
    return this.traits.protocols.find(({ name }) => name === protocol)?.metadata ?? NOTHING;
  }

  /** Whether the member supports exactly these protocols, with the same metadata. */
  offers(protocols: readonly GroupProtocol[]): boolean {
    const own = this.traits.protocols;
    return (
      own.length === protocols.length &&
      own.every(({ name, metadata }, index) => {
        const other = protocols[index];
        return other !== undefined && name === other.name && metadata.equals(other.metadata);
      })
    );
  }
}
