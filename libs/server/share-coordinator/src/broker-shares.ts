import type { ShareGroupOffsets } from './share-group-offsets';
import type { ShareGroupService } from './share-group-service';
import type { ShareMembers } from './share-members';
import type { ShareStates } from './share-states';

/** A broker's share group services (KIP-932), as API handlers use them. */
export interface BrokerShares {
  /** Handles requests for the share groups that this broker coordinates. */
  readonly groups: Pick<ShareGroupService, 'heartbeat' | 'deleteGroups'>;
  readonly offsets: Pick<ShareGroupOffsets, 'describe' | 'alter' | 'deleteOffsets'>;
  /** Handles ShareFetch and ShareAcknowledge for the partitions that this broker leads. */
  readonly members: Pick<ShareMembers, 'fetch' | 'acknowledge'>;
  readonly states: Pick<ShareStates, 'locate' | 'here' | 'anywhere'>;
}
