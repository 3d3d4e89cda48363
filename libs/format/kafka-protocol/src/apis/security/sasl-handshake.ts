import { defineApi } from '../../api';
import { int16, string, stringList } from '../../field';

/**
 * SaslHandshake (17): the client selects its SASL mechanism (KIP-43). Never flexible. After a v1 handshake, tokens are
 * sent in SaslAuthenticate (KIP-152); after v0, as raw frames.
 */
export const saslHandshake = defineApi({
  key: 17,
  name: 'SaslHandshake',
  versions: { min: 0, max: 1 },
  request: { mechanism: string('0+') },
  response: { errorCode: int16('0+'), mechanisms: stringList('0+') },
});
