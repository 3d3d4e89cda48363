import type { CommittedOffset, GroupImage, GroupsImage } from '@milena/group-metadata';
import { NO_EPOCH, type ErrorName, type TopicPartition, type TopicPartitions } from '@milena/model';
import type { FetchedOffset, FetchOffsetsRequest, FetchOffsetsResponse } from '../offset-requests';
import { groupMembership } from './group-membership';

/** Returns the offset that replaces a committed one whose records a mirror has truncated; otherwise undefined. */
type Rewind = (topicPartition: TopicPartition, committed: CommittedOffset) => number | undefined;

/**
 * Handles OffsetFetch. The caller must not send the response before the image's records are committed, so that a
 * returned offset is never rolled back.
 */
export function fetchOffsets(
  image: GroupsImage,
  request: FetchOffsetsRequest,
  rewind: Rewind = () => undefined,
): FetchOffsetsResponse {
  const { groupId, requireStable = false } = request;
  const group = image.group(groupId);
  const known = group?.offsets;
  const error = validateMember(group, request);
  if (error !== undefined) return { error, topics: [] };
  const topics = request.topics ?? everything(known);
  return {
    error: 'NONE',
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map((partition) => {
        const isUnstable = requireStable && image.isPending(groupId, topic, partition);
        return isUnstable
          ? unstable(partition)
          : fetched({ topic, partition }, known?.get(topic)?.get(partition), rewind);
      }),
    })),
  };
}

/** Validates the member that an OffsetFetch names, in a consumer group or a streams group. Other groups validate no member. */
function validateMember(group: GroupImage | undefined, request: FetchOffsetsRequest): ErrorName | undefined {
  const membership = groupMembership(group);
  if (membership === undefined || request.member === undefined) return undefined;
  const member = membership.member(request.member.memberId);
  if (member === undefined) return 'UNKNOWN_MEMBER_ID';
  if (member.memberEpoch === request.member.memberEpoch) return undefined;
  return member.usesClassicProtocol ? 'ILLEGAL_GENERATION' : 'STALE_MEMBER_EPOCH';
}

function everything(known: GroupImage['offsets'] | undefined): readonly TopicPartitions[] {
  return [...(known ?? [])]
    .map(([topic, offsets]) => ({ topic, partitions: [...offsets.keys()].sort((left, right) => left - right) }))
    .sort((left, right) => (left.topic < right.topic ? -1 : 1));
}

function unstable(partition: number): FetchedOffset {
  return { partition, offset: -1, leaderEpoch: NO_EPOCH, metadata: '', error: 'UNSTABLE_OFFSET_COMMIT' };
}

function fetched(
  topicPartition: TopicPartition,
  committed: CommittedOffset | undefined,
  rewind: Rewind,
): FetchedOffset {
  const { partition } = topicPartition;
  const rewound = committed && rewind(topicPartition, committed);
  if (committed === undefined || rewound !== undefined)
    return { partition, offset: rewound ?? -1, leaderEpoch: NO_EPOCH, metadata: '', error: 'NONE' };
  const { offset, leaderEpoch, metadata } = committed;
  return { partition, offset, leaderEpoch, metadata, error: 'NONE' };
}
