import { fuzz } from '@milena/platform/testing';
import { bodyOf, connectPacket, requestPacket } from '@milena/zookeeper/testing';
import type { SaslAuthentication } from './sasl-authentication';
import { ShimFixture } from './testing/shim-fixture';

const logins: SaslAuthentication = { isRequired: true, begin: () => () => Promise.resolve({ reply: 'again' }) };

/** With znodes disabled, sessions are not written to the log, so a million of them fit. */
async function shim(): Promise<ShimFixture> {
  const fixture = new ShimFixture(undefined, {}, logins);
  fixture.cluster.leader(101);
  fixture.cluster.append([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 30 }]);
  return fixture.start();
}

it('a corrupt first packet gets a response or closes its connection', async () => {
  const fixture = await shim();
  await fuzz(connectPacket({ readOnly: true }), async (bytes) => {
    const client = fixture.client();
    client.sendPacket(bytes);
    await fixture.time.resolve(client.settled());
    const hasResponse = client.connected() !== undefined;
    if (!hasResponse && !client.isClosed) throw new Error('nothing came of it');
    client.hangUp();
    return hasResponse;
  });
});

it.each([
  ['auth', requestPacket(-4, 'auth', bodyOf.auth('digest', 'ann:pencil'))],
  ['sasl', requestPacket(1, 'sasl', bodyOf.token('username="ann"'))],
])(
  'a corrupt %s from an unauthenticated client gets a response or closes its connection, and never runs as another operation',
  async (_, sound) => {
    const fixture = await shim();
    await fuzz(sound, async (bytes) => {
      const client = fixture.client();
      client.sendPacket(connectPacket({}));
      await client.settled();
      if (client.connected() === undefined) throw new Error('there is no session');
      // A reply echoes the request's xid, and with -1 it would look like an event.
      client.sendPacket(bytes.fill(0, 0, Math.min(1, bytes.length)));
      await client.settled();
      const [reply] = client.replies();
      if (reply === undefined && !client.isClosed) throw new Error('nothing came of it');
      if (reply?.error === 0 && ![100, 102].includes(bytes.readInt32BE(4)))
        throw new Error('an unauthenticated client was served');
      client.hangUp();
      return reply?.error === 0;
    });
  },
);
