import type { ShareGroupOffsets } from './share-group-offsets';
import type { ShareGroupService } from './share-group-service';
import type { ShareMembers } from './share-members';
import type { ShareStates } from './share-states';

/** Share groups (KIP-932) as API handlers see them. */
export interface BrokerShares {
  /** Groups that this broker coordinates. */
  readonly groups: Pick<ShareGroupService, 'heartbeat' | 'deleteGroups'>;
  readonly offsets: Pick<ShareGroupOffsets, 'describe' | 'alter' | 'forget'>;
  /** Whoever reads partitions that this broker leads. */
  readonly members: Pick<ShareMembers, 'fetch' | 'acknowledge'>;
  readonly states: ShareStates;
}
