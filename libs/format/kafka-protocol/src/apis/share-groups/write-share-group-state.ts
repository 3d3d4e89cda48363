import { defineApi } from '../../api';
import { int32, int64Clamped } from '../../field';
import { shareStateResponseFields, shareStateRequestFields, stateBatches } from './state-fields';

/**
 * WriteShareGroupState (85): a partition leader persists share-partition state at the share coordinator (KIP-932). v1
 * the number of records beyond the start offset whose delivery is complete (KIP-1226).
 */
export const writeShareGroupState = defineApi({
  key: 85,
  name: 'WriteShareGroupState',
  versions: { min: 0, max: 1 },
  flexibleSince: 0,
  request: shareStateRequestFields({
    stateEpoch: int32('0+'),
    leaderEpoch: int32('0+'),
    startOffset: int64Clamped('0+'),
    deliveryCompleteCount: int32('1+', { default: -1 }),
    stateBatches,
  }),
  response: shareStateResponseFields({}),
});
