import { defineApi } from '../../api';
import { shareStateResponseFields, shareStateRequestFields } from './state-fields';

/** DeleteShareGroupState (86): deletes share-partition state at the share coordinator (KIP-932). */
export const deleteShareGroupState = defineApi({
  key: 86,
  name: 'DeleteShareGroupState',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: shareStateRequestFields({}),
  response: shareStateResponseFields({}),
});
