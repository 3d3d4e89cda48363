import { defineApi } from '../../api';
import { array, bool, int16, int32, int32List, int8, string, stringList, struct, uuid } from '../../field';
import { NO_AUTHORIZED_OPERATIONS } from '../topics/metadata';

const assignment = {
  topicPartitions: array('0+', { topicId: uuid('0+'), topicName: string('0+'), partitions: int32List('0+') }),
};

/**
 * ConsumerGroupDescribe (69): the state and members of KIP-848 consumer groups. v1 member type, classic or consumer
 * (KIP-1099).
 */
export const consumerGroupDescribe = defineApi({
  key: 69,
  name: 'ConsumerGroupDescribe',
  versions: { min: 0, max: 1 },
  flexibleSince: 0,
  request: {
    groupIds: stringList('0+'),
    includeAuthorizedOperations: bool('0+'),
  },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    groups: array('0+', {
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
      groupId: string('0+'),
      groupState: string('0+'),
      groupEpoch: int32('0+'),
      assignmentEpoch: int32('0+'),
      assignorName: string('0+'),
      members: array('0+', {
        memberId: string('0+'),
        instanceId: string('0+', { nullable: '0+', default: null }),
        rackId: string('0+', { nullable: '0+', default: null }),
        memberEpoch: int32('0+'),
        clientId: string('0+'),
        clientHost: string('0+'),
        subscribedTopicNames: stringList('0+'),
        subscribedTopicRegex: string('0+', { nullable: '0+', default: null }),
        assignment: struct('0+', assignment),
        targetAssignment: struct('0+', assignment),
        memberType: int8('1+', { default: -1 }),
      }),
      authorizedOperations: int32('0+', { default: NO_AUTHORIZED_OPERATIONS }),
    }),
  },
});
