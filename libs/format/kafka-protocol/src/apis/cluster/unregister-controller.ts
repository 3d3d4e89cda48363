import { defineApi } from '../../api';
import { int16, int32, string } from '../../field';

/** UnregisterController (94): removes the registration of a decommissioned controller (KIP-1312). */
export const unregisterController = defineApi({
  key: 94,
  name: 'UnregisterController',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: { controllerId: int32('0+') },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('0+'),
    errorMessage: string('0+', { nullable: '0+', default: null }),
  },
});
