import type { Partitions } from '@milena/group-metadata';
import type {
  ConsumerHeartbeatResponse,
  DeletedGroup,
  ShareGroupDescription,
  ShareHeartbeatRequest,
} from '@milena/groups';
import type { ErrorName, Uuid } from '@milena/model';

/** The part of the group coordinator that share groups need: it manages their members and assignments. */
export interface ShareGroupCoordinator {
  shareHeartbeat(request: ShareHeartbeatRequest): Promise<ConsumerHeartbeatResponse>;
  describeShareGroup(groupId: string): Promise<ShareGroupDescription>;
  /** Records that the share state of these partitions is initialized, so that they can be assigned. */
  shareStatesInitialized(groupId: string, partitions: Partitions): Promise<ErrorName>;
  /** Records that the share state of these topics is deleted. */
  shareStatesDeleted(groupId: string, topicIds: ReadonlySet<Uuid>): Promise<ErrorName>;
  deleteGroups(groupIds: readonly string[]): Promise<readonly DeletedGroup[]>;
}
