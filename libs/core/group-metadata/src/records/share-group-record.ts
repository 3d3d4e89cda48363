import type { Partitions } from '../consumer-groups/partitions';
import type { ShareMember, ShareCurrentAssignment, StatePartitions } from '../share-groups/share-group';

/** A share group record (KIP-932) in `__consumer_offsets`. */
export interface ShareGroupRecord {
  readonly type: 'ShareGroup';
  readonly groupId: string;
  readonly change: ShareGroupChange;
}

/** The content of a share group record. An undefined value is a tombstone. */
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
  | { readonly kind: 'position'; readonly memberId: string; readonly value: ShareCurrentAssignment | undefined }
  | { readonly kind: 'state'; readonly value: StatePartitions | undefined };
