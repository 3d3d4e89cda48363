import type { ErrorName } from '@milena/model';
import type { CommitOffsetsRequest } from '../offset-requests';

/** Returns the error that rejects the offset of one partition, or undefined if the offset may be committed. */
export type CommitPartitionValidator = (topic: string, partition: number) => ErrorName | undefined;

/** A member of a consumer group (KIP-848) or of a streams group (KIP-1071), as far as offset commits depend on it. */
export interface MemberEpochs {
  readonly memberEpoch: number;
  readonly usesClassicProtocol: boolean;
  /** The member epoch in which the member was assigned the partition; undefined if the member does not own it. */
  assignmentEpoch(topic: string, partition: number): number | undefined;
}

/** The members of a consumer group or of a streams group. */
export interface GroupMembership {
  readonly isEmpty: boolean;
  member(memberId: string): MemberEpochs | undefined;
}

/**
 * Whether a group of any type accepts a commit without validating the member. That holds for a commit without a generation
 * to an empty group (an admin client, or a consumer with manual assignment), and for a TxnOffsetCommit that names only the
 * group: its member fields are optional (KIP-447).
 */
export function skipsMemberValidation(request: CommitOffsetsRequest, group: { readonly isEmpty: boolean }): boolean {
  const { generationId, memberId, groupInstanceId, transaction } = request;
  if (generationId >= 0) return false;
  return group.isEmpty || (transaction !== undefined && memberId === '' && groupInstanceId === undefined);
}

/**
 * Validates OffsetCommit and TxnOffsetCommit for a consumer group or a streams group. A member with an older epoch may still
 * commit the partitions that it has owned since that epoch, because a heartbeat can overtake a commit (KIP-1251).
 */
export function validateOffsetCommit(group: GroupMembership, request: CommitOffsetsRequest): CommitPartitionValidator {
  const { memberId, generationId, transaction, knowsMemberEpochs = false } = request;
  if (skipsMemberValidation(request, group)) return () => undefined;
  const member = group.member(memberId);
  if (member === undefined) return () => 'UNKNOWN_MEMBER_ID';
  if (!member.usesClassicProtocol && transaction === undefined && !knowsMemberEpochs)
    return () => 'UNSUPPORTED_VERSION';
  if (generationId === member.memberEpoch) return () => undefined;
  const stale = member.usesClassicProtocol ? 'ILLEGAL_GENERATION' : 'STALE_MEMBER_EPOCH';
  if (generationId > member.memberEpoch) return () => stale;
  return (topic, partition) =>
    (member.assignmentEpoch(topic, partition) ?? Infinity) <= generationId ? undefined : stale;
}
