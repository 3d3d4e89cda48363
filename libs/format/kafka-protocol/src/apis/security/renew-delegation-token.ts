import { defineApi } from '../../api';
import { bytes, int16, int32, int64, int64Clamped } from '../../field';

/** RenewDelegationToken (39): extends a token's expiry time (KIP-48). */
export const renewDelegationToken = defineApi({
  key: 39,
  name: 'RenewDelegationToken',
  versions: { min: 1, max: 2 },
  flexibleSince: 2,
  request: { hmac: bytes('0+'), renewPeriodMs: int64Clamped('0+') },
  response: { errorCode: int16('0+'), expiryTimestampMs: int64('0+'), throttleTimeMs: int32('0+') },
});
