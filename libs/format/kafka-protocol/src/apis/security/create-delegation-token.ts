import { defineApi } from '../../api';
import { array, bytes, int16, int32, int64, int64Clamped, string } from '../../field';

/**
 * CreateDelegationToken (38): creates a temporary token that authenticates as its owner (KIP-48). v3 can create one for
 * another user (KIP-373). Timestamps are milliseconds since the Unix epoch.
 */
export const createDelegationToken = defineApi({
  key: 38,
  name: 'CreateDelegationToken',
  versions: { min: 1, max: 3 },
  flexibleSince: 2,
  request: {
    ownerPrincipalType: string('3+', { nullable: '3+' }),
    ownerPrincipalName: string('3+', { nullable: '3+' }),
    renewers: array('0+', { principalType: string('0+'), principalName: string('0+') }),
    maxLifetimeMs: int64Clamped('0+'),
  },
  response: {
    errorCode: int16('0+'),
    principalType: string('0+'),
    principalName: string('0+'),
    tokenRequesterPrincipalType: string('3+'),
    tokenRequesterPrincipalName: string('3+'),
    issueTimestampMs: int64('0+'),
    expiryTimestampMs: int64('0+'),
    maxTimestampMs: int64('0+'),
    tokenId: string('0+'),
    hmac: bytes('0+'),
    throttleTimeMs: int32('0+'),
  },
});
