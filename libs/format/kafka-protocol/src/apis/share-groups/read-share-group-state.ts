import { defineApi } from '../../api';
import { int32, int64 } from '../../field';
import { shareStateResponseFields, shareStateRequestFields, stateBatches } from './state-fields';

/** ReadShareGroupState (84): a partition leader reads share-partition state from the share coordinator (KIP-932). */
export const readShareGroupState = defineApi({
  key: 84,
  name: 'ReadShareGroupState',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: shareStateRequestFields({ leaderEpoch: int32('0+') }),
  response: shareStateResponseFields({ stateEpoch: int32('0+'), startOffset: int64('0+'), stateBatches }),
});
