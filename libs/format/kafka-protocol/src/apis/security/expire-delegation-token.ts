import { defineApi } from '../../api';
import { bytes, int16, int32, int64, int64Clamped } from '../../field';

/** ExpireDelegationToken (40): changes a token's expiry time; a negative period expires it immediately (KIP-48). */
export const expireDelegationToken = defineApi({
  key: 40,
  name: 'ExpireDelegationToken',
  versions: { min: 1, max: 2 },
  flexibleSince: 2,
  request: { hmac: bytes('0+'), expiryTimePeriodMs: int64Clamped('0+') },
  response: { errorCode: int16('0+'), expiryTimestampMs: int64('0+'), throttleTimeMs: int32('0+') },
});
