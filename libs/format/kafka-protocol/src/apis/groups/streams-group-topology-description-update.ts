import { defineApi } from '../../api';
import { int16, int32, string, struct } from '../../field';
import { topologyDescription } from './streams-fields';

/**
 * StreamsGroupTopologyDescriptionUpdate (93): a member sends its topology description, if the brokers store
 * descriptions (KIP-1331).
 */
export const streamsGroupTopologyDescriptionUpdate = defineApi({
  key: 93,
  name: 'StreamsGroupTopologyDescriptionUpdate',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: {
    groupId: string('0+'),
    memberId: string('0+'),
    topologyEpoch: int32('0+'),
    topologyDescription: struct('0+', topologyDescription),
  },
  response: {
    throttleTimeMs: int32('0+', { default: 0 }),
    errorCode: int16('0+'),
    errorMessage: string('0+', { nullable: '0+', default: null }),
  },
});
