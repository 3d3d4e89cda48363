import { defineApi } from '../../api';
import { int32, int64 } from '../../field';
import { shareStateResponseFields, shareStateRequestFields } from './state-fields';

/**
 * ReadShareGroupStateSummary (87): returns the start offset and epochs of share partitions (KIP-932). v1 the number of
 * records beyond the start offset whose delivery is complete (KIP-1226).
 */
export const readShareGroupStateSummary = defineApi({
  key: 87,
  name: 'ReadShareGroupStateSummary',
  versions: { min: 0, max: 1 },
  flexibleSince: 0,
  request: shareStateRequestFields({ leaderEpoch: int32('0+') }),
  response: shareStateResponseFields({
    stateEpoch: int32('0+'),
    leaderEpoch: int32('0+'),
    startOffset: int64('0+'),
    deliveryCompleteCount: int32('1+', { default: -1 }),
  }),
});
