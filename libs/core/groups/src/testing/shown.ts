import { isStreamsGroupRecord, type CoordinatorRecord } from '@milena/group-metadata';
import { consumerAssignment } from '@milena/kafka-protocol';
import { shownShareRecord } from './shown-share-groups';
import { shownConsumerRecord } from './shown-consumers';
import { shownStreamsRecord } from './shown-streams';
import type { JoinGroupResponse, SyncGroupResponse } from '../membership-requests';

/** Formats a JoinGroup response as a transcript line. */
export function shownJoin(response: JoinGroupResponse): string {
  const { error, generationId, protocolName = '', leader, skipAssignment, memberId, members } = response;
  if (error !== 'NONE') return memberId === '' ? error : `${error} ${memberId}`;
  const others = members.map((member) => [member.memberId, member.groupInstanceId].filter(Boolean).join('/'));
  return [
    `joined as ${memberId}, generation ${generationId}, ${protocolName}, ${leader === '' ? 'no leader' : `leader ${leader}`}`,
    ...(skipAssignment ? ['skips the assignment'] : []),
    ...(others.length === 0 ? [] : [`members ${others.join(' ')}`]),
  ].join(', ');
}

/** Formats a SyncGroup response as a transcript line. */
export function shownSync({ error, protocolName = '', assignment }: SyncGroupResponse): string {
  return error === 'NONE' ? `assigned '${shownAssignment(assignment)}' by ${protocolName}` : error;
}

/** Formats a written record as a transcript line. */
export function shownRecord(record: CoordinatorRecord): string {
  switch (record.type) {
    case 'OffsetCommit': {
      const { groupId, topic, partition, value } = record;
      const key = `${groupId}: ${topic}-${partition}`;
      if (value === undefined) return `- ${key}`;
      const { offset, leaderEpoch, metadata, commitTimestamp, expireTimestamp } = value;
      const expiry = expireTimestamp === undefined ? '' : ` until ${expireTimestamp}`;
      return `+ ${key} = ${offset} epoch ${leaderEpoch} '${metadata}' at ${commitTimestamp}${expiry}`;
    }
    case 'GroupMetadata': {
      const { groupId, value } = record;
      if (value === undefined) return `- ${groupId}`;
      const { generation, protocol = 'no protocol', leader = 'no leader', members, stateTimestamp } = value;
      const shown = members.map(({ memberId, groupInstanceId, assignment }) =>
        [memberId, groupInstanceId, `'${shownAssignment(assignment)}'`].filter((part) => part !== undefined).join(' '),
      );
      return `+ ${groupId}: generation ${generation}, ${protocol}, ${leader}, at ${stateTimestamp} [${shown.join(', ')}]`;
    }
    case 'TransactionEnd':
      return `${record.outcome} of producer ${record.producerId}`;
    case 'ShareGroup':
      return shownShareRecord(record);
    case 'Unknown':
      return `? ${record.keyVersion}`;
    default:
      return isStreamsGroupRecord(record) ? shownStreamsRecord(record) : shownConsumerRecord(record);
  }
}

/**
 * Formats a consumer protocol assignment, or the plain text that a transcript used instead. Text never starts with a
 * zero byte.
 */
export function shownAssignment(assignment: Buffer): string {
  if (assignment[0] !== 0) return assignment.toString();
  const topics = consumerAssignment.decode(assignment).assignedPartitions;
  return topics.flatMap(({ topic, partitions }) => partitions.map((each) => `${topic}-${each}`)).join(' ');
}
