import type { Partitions } from '../consumer-groups/partitions';
import type { ShareMember, SharePosition, StatePartitions } from '../share-groups/share-group';

/** A record about a share group. */
export interface ShareGroupRecord {
  readonly type: 'ShareGroup';
  readonly groupId: string;
  readonly change: ShareGroupChange;
}

/** What such a record says of its group. Without a value it removes what it names. */
export type ShareGroupChange =
  | {
      readonly kind: 'epoch';
      readonly value: { readonly epoch: number; readonly topicsHash: number } | undefined;
    }
  | {
      readonly kind: 'assignment epoch';
      readonly value: { readonly assignmentEpoch: number; readonly assignedAtMs: number } | undefined;
    }
  | { readonly kind: 'member'; readonly memberId: string; readonly value: ShareMember | undefined }
  | { readonly kind: 'target'; readonly memberId: string; readonly value: Partitions | undefined }
  | { readonly kind: 'position'; readonly memberId: string; readonly value: SharePosition | undefined }
  | { readonly kind: 'state'; readonly value: StatePartitions | undefined };
