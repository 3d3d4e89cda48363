import { defineApi } from '../../api';
import { int32, int64Clamped } from '../../field';
import { shareStateResponseFields, shareStateRequestFields } from './state-fields';

/** InitializeShareGroupState (83): a broker has the share coordinator initialize share-partition state (KIP-932). */
export const initializeShareGroupState = defineApi({
  key: 83,
  name: 'InitializeShareGroupState',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: shareStateRequestFields({ stateEpoch: int32('0+'), startOffset: int64Clamped('0+') }),
  response: shareStateResponseFields({}),
});
