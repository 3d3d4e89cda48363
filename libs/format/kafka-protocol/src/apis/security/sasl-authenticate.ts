import { defineApi } from '../../api';
import { bytes, int16, int64, string } from '../../field';

/** SaslAuthenticate (36): carries one token of a SASL exchange (KIP-152). v1 session lifetime (KIP-368). */
export const saslAuthenticate = defineApi({
  key: 36,
  name: 'SaslAuthenticate',
  versions: { min: 0, max: 2 },
  flexibleSince: 2,
  request: { authBytes: bytes('0+') },
  response: {
    errorCode: int16('0+'),
    errorMessage: string('0+', { nullable: '0+', default: null }),
    authBytes: bytes('0+'),
    sessionLifetimeMs: int64('1+'),
  },
});
