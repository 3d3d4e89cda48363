import type { MirrorConnection } from '@milena/metadata';
import { CoordinatedLink } from '../../testing/coordinated-link';
import { LINK } from '../../testing/mirror-fixture';

const tls = { caCertificatesPem: '', certificatePem: 'chain', privateKeyPem: 'private key', verifiesHostname: true };
const CLEAR: MirrorConnection = { ...LINK.settings.connection, tls };

async function restartWith(fixture: CoordinatedLink, key: string | undefined): Promise<void> {
  for (const id of [1, 2]) {
    fixture.kill(id);
    if (key === undefined) fixture.linkKeys.delete(id);
    else fixture.linkKeys.set(id, key);
  }
  await fixture.start(1, 2);
  await fixture.rounds(3);
}

/** Tests a connection for a new link, or for the link with this id. */
async function test(fixture: CoordinatedLink, connection: MirrorConnection, linkId = '') {
  const options = { mirrorsAcls: false, mirrorsQuotas: false, mirrorsSchemas: false, replicationFactor: 0 };
  const request = { connection, topics: LINK.settings.topics, preflight: { linkId, names: [], ...options } };
  const tested = await fixture.time.resolve(fixture.broker(1).server.mirrorCoordinator.testSource(request), 30_000);
  if (!tested.ok) throw new Error(tested.error.message);
  return tested.value;
}

async function startEncrypted() {
  const fixture = await CoordinatedLink.start();
  await restartWith(fixture, 'key');
  const connection = { ...CLEAR, ...(await test(fixture, CLEAR)).storedConnection };
  await fixture.link({ connection });
  return { fixture, connection };
}

describe('the secrets of a link', () => {
  it('are stored encrypted, and decrypted for the source', async () => {
    const { fixture, connection } = await startEncrypted();
    expect(JSON.stringify(connection)).not.toContain(tls.privateKeyPem);
    expect([...fixture.privateKeys]).toEqual([tls.privateKeyPem]);
    expect(fixture.status.errors).toEqual([]);
    expect(fixture.mirror()).toBeDefined();
  });

  it('are not decrypted for another address or another CA', async () => {
    const { fixture, connection } = await startEncrypted();
    expect((await test(fixture, connection, LINK.id)).rejection).toBe('');
    const elsewhere = { bootstrapServers: [{ host: 'host2', port: 9092 }] };
    for (const change of [elsewhere, { tls: { ...connection.tls!, caCertificatesPem: 'other' } }])
      expect((await test(fixture, { ...connection, ...change }, LINK.id)).rejection).toContain('cannot decrypt');
  });

  it.each([
    ['no', undefined],
    ['another', 'other key'],
  ])('give an error that names the config on a broker with %s key', async (word, key) => {
    const { fixture } = await startEncrypted();
    await restartWith(fixture, key);
    const text = expect.stringContaining(`has ${word} mirror.link.encryption.key`);
    expect(fixture.status.errors).toMatchObject([{ message: text, cause: 'other' }]);
    const all = { linkId: '', topicIds: [] };
    expect([1, 2].flatMap((id) => fixture.broker(id).server.mirrorFetchers.describe(all))).toMatchObject([
      { error: text },
    ]);
  });

  it('need the key for a new link, but not if an older version has stored them', async () => {
    const fixture = await CoordinatedLink.start();
    expect((await test(fixture, CLEAR)).rejection).toContain('needs mirror.link.encryption.key');
    await fixture.link({ connection: CLEAR });
    expect(fixture.mirror()).toBeDefined();
    expect((await test(fixture, CLEAR, LINK.id)).rejection).toBe('');
  });
});
