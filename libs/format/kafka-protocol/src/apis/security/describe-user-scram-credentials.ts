import { defineApi } from '../../api';
import { array, int16, int32, int8, string } from '../../field';

/**
 * DescribeUserScramCredentials (50): lists users' SCRAM mechanisms and iterations, never their secrets (KIP-554). Null
 * or an empty list means all users. Mechanism 1 is SCRAM-SHA-256, 2 is SCRAM-SHA-512.
 */
export const describeUserScramCredentials = defineApi({
  key: 50,
  name: 'DescribeUserScramCredentials',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: { users: array('0+', { name: string('0+') }, { nullable: '0+' }) },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('0+'),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    results: array('0+', {
      user: string('0+'),
      errorCode: int16('0+'),
      errorMessage: string('0+', { nullable: '0+', default: null }),
      credentialInfos: array('0+', { mechanism: int8('0+'), iterations: int32('0+') }),
    }),
  },
});
