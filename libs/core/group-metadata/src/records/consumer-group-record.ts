import type { ConsumerMember, CurrentAssignment, ResolvedPattern } from '../consumer-groups/consumer-group';
import type { Partitions } from '../consumer-groups/partitions';

/** A consumer group record (KIP-848) in `__consumer_offsets`. An undefined value is a tombstone. */
export type ConsumerGroupRecord = { readonly groupId: string } & ConsumerGroupChange;

/** The content of a consumer group record, without the group id. */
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
      readonly value: CurrentAssignment | undefined;
    }
  | {
      readonly type: 'ConsumerGroupPattern';
      readonly pattern: string;
      readonly value: ResolvedPattern | undefined;
    };
