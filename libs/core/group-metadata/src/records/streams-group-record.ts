import type { StreamsEpoch, StreamsMember, StreamsPosition } from '../streams-groups/streams-group';
import type { Tasks } from '../streams-groups/tasks';
import type { Topology } from '../streams-groups/topology';

/** A record about a group of Kafka Streams (KIP-1071). Without a value it removes what it names. */
export type StreamsGroupRecord = { readonly groupId: string } & StreamsGroupChange;

/** What such a record says of its group. */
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
      readonly value: StreamsPosition | undefined;
    }
  | { readonly type: 'StreamsGroupTopology'; readonly value: Topology | undefined };

/** Whether a record is about such a group. */
export function isStreamsGroupRecord(record: { readonly type: string }): record is StreamsGroupRecord {
  return record.type.startsWith('StreamsGroup');
}
