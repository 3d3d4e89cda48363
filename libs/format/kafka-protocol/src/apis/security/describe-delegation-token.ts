import { defineApi } from '../../api';
import { array, bytes, int16, int32, int64, string } from '../../field';

const principals = () => ({ principalType: string('0+'), principalName: string('0+') });

/**
 * DescribeDelegationToken (41): lists the tokens of the given owners; null means all (KIP-48). v3 token requester
 * (KIP-373).
 */
export const describeDelegationToken = defineApi({
  key: 41,
  name: 'DescribeDelegationToken',
  versions: { min: 1, max: 3 },
  flexibleSince: 2,
  request: { owners: array('0+', principals(), { nullable: '0+' }) },
  response: {
    errorCode: int16('0+'),
    tokens: array('0+', {
      ...principals(),
      tokenRequesterPrincipalType: string('3+'),
      tokenRequesterPrincipalName: string('3+'),
      issueTimestampMs: int64('0+'),
      expiryTimestampMs: int64('0+'),
      maxTimestampMs: int64('0+'),
      tokenId: string('0+'),
      hmac: bytes('0+'),
      renewers: array('0+', principals()),
    }),
    throttleTimeMs: int32('0+'),
  },
});
