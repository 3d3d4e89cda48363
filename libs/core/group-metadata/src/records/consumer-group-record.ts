import type { ConsumerMember, MemberPosition, ResolvedPattern } from '../consumer-groups/consumer-group';
import type { Partitions } from '../consumer-groups/partitions';

/** A record about a group of the KIP-848 protocol. Without a value it removes what it names. */
export type ConsumerGroupRecord = { readonly groupId: string } & ConsumerGroupChange;

/** What such a record says of its group. */
export type ConsumerGroupChange =
  | {
      readonly type: 'ConsumerGroupMetadata';
      readonly value: { readonly epoch: number; readonly topicsHash: number } | undefined;
    }
  | { readonly type: 'ConsumerGroupMember'; readonly memberId: string; readonly value: ConsumerMember | undefined }
  | {
      readonly type: 'ConsumerGroupTargetMetadata';
      readonly value: { readonly assignmentEpoch: number; readonly assignedAtMs: number } | undefined;
    }
  | { readonly type: 'ConsumerGroupTargetMember'; readonly memberId: string; readonly value: Partitions | undefined }
  | {
      readonly type: 'ConsumerGroupCurrentMember';
      readonly memberId: string;
      readonly value: MemberPosition | undefined;
    }
  | {
      readonly type: 'ConsumerGroupPattern';
      readonly pattern: string;
      readonly value: ResolvedPattern | undefined;
    };
