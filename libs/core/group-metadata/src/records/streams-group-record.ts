import type { StreamsEpoch, StreamsMember, StreamsCurrentAssignment } from '../streams-groups/streams-group';
import type { Tasks } from '../streams-groups/tasks';
import type { Topology } from '../streams-groups/topology';

/** A streams group record (KIP-1071) in `__consumer_offsets`. An undefined value is a tombstone. */
export type StreamsGroupRecord = { readonly groupId: string } & StreamsGroupChange;

/** The content of a streams group record, without the group id. */
export type StreamsGroupChange =
  | { readonly type: 'StreamsGroupMetadata'; readonly value: StreamsEpoch | undefined }
  | { readonly type: 'StreamsGroupMember'; readonly memberId: string; readonly value: StreamsMember | undefined }
  | {
      readonly type: 'StreamsGroupTargetMetadata';
      readonly value: { readonly assignmentEpoch: number; readonly assignedAtMs: number } | undefined;
    }
  | { readonly type: 'StreamsGroupTargetMember'; readonly memberId: string; readonly value: Tasks | undefined }
  | {
      readonly type: 'StreamsGroupCurrentMember';
      readonly memberId: string;
      readonly value: StreamsCurrentAssignment | undefined;
    }
  | { readonly type: 'StreamsGroupTopology'; readonly value: Topology | undefined };

/** Whether a record is a streams group record. */
export function isStreamsGroupRecord(record: { readonly type: string }): record is StreamsGroupRecord {
  return record.type.startsWith('StreamsGroup');
}
