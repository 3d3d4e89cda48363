import { MalformedInput } from '@milena/bytes';
import { apiVersions, saslAuthenticate, saslHandshake, type Api } from '@milena/kafka-protocol';
import { fuzz } from '@milena/platform/testing';
import { CloseConnection } from '../close-connection';
import { FakeBroker } from '../testing/fake-broker';

const logins = {
  mechanisms: ['NONE'],
  sessionMs: () => 0,
  begin: () => () => Promise.resolve({ rejection: 'unknown user' }),
};
const REQUESTS: readonly (readonly [Api, object])[] = [
  [apiVersions, { clientSoftwareName: 'name', clientSoftwareVersion: '1' }],
  [saslHandshake, { mechanism: 'NONE' }],
  [saslAuthenticate, { authBytes: Buffer.alloc(32) }],
];
const KEYS = REQUESTS.map(([{ key }]) => key);

it.each(REQUESTS.map(([api, body]) => [api.name, api, body] as const))(
  'a corrupt %s from an unauthenticated client gets a response or a disconnect, and is never handled as another API',
  (_, api, body) => {
    const broker = new FakeBroker({}, { logins: () => logins });
    const header = { apiVersion: api.versions.max, correlationId: 1, clientId: 'c' };
    return fuzz(api.encodeRequest(header, body as never), async (bytes, random) => {
      broker.reconnect();
      if (api === saslAuthenticate)
        await broker.sendBytes(saslHandshake.encodeRequest({ ...header, apiVersion: 1 }, { mechanism: 'NONE' }));
      if (bytes.length >= 4 && random.chance(0.3)) bytes.writeInt16BE(random.below(api.versions.max + 1), 2);
      try {
        await broker.sendBytes(Buffer.from(bytes));
      } catch (error) {
        if (error instanceof CloseConnection || error instanceof MalformedInput) return false;
        throw error;
      }
      if (!KEYS.includes(bytes.readInt16BE())) throw new Error('an unauthenticated client was served');
      return true;
    });
  },
);
