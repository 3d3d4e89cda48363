import { silentLogger } from '@milena/platform';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { issueCertificate, createCertificateAuthority, type KeyPair } from './certificates';
import { clientOptions } from './client-options';
import { createHandshake } from './handshake';
import { KeyStores } from './key-stores';

const host = '127.0.0.1';
const dir = mkdtempSync(join(tmpdir(), 'milena-tls-'));
let authority: KeyPair;
let node: KeyPair;
let nowMs = 0;

beforeAll(async () => {
  authority = await createCertificateAuthority({ name: 'authority', days: 1 });
  node = await issueCertificate(authority, { name: 'node', days: 1, hosts: [host], uris: ['spiffe://milena/broker'] });
}, 30_000);
afterAll(() => rmSync(dir, { recursive: true }));

const storesBy = (keys: Readonly<Record<string, string | undefined>>) =>
  new KeyStores((key) => keys[key], silentLogger, { nowMs: () => nowMs, checkUris() {} });
const storesOf = (own?: KeyPair) =>
  storesBy({
    'ssl.keystore.key': own?.key,
    'ssl.keystore.certificate.chain': own?.certificate,
    'ssl.truststore.certificates': authority.certificate,
  });

/**
 * Performs a handshake. Resolves to the client's identity as the server sees it, or to the reason for its rejection.
 */
const meet = (clientAuth: string, shown?: KeyPair, wallMs = Date.now) =>
  meetWith({ server: storesOf(node), client: storesOf(shown) }, clientAuth, wallMs);

async function meetWith(stores: Record<'server' | 'client', KeyStores>, clientAuth: string, wallMs = Date.now) {
  const reasons: string[] = [];
  const handshake = createHandshake({
    stores: stores.server,
    clientAuth,
    principalOf: String,
    wallMs,
    onRejected: ({ reason }) => reasons.push(reason),
  });
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const client = connect({ ...clientOptions(stores.client, host), port: (server.address() as AddressInfo).port });
  client.on('error', () => undefined);
  const peer = await handshake(((await once(server, 'connection')) as [Socket])[0]);
  for (const socket of [client, peer?.socket]) socket?.destroy();
  server.close();
  return peer === undefined ? reasons.join() : { principal: peer.principal, uris: peer.uris };
}

describe.each(['combined.p12', 'combined.jks'])('a server with %s as its keystore and truststore', (file) => {
  const storesIn = (keystore: string) =>
    storesBy({
      'ssl.keystore.location': join(__dirname, '../testdata', keystore),
      'ssl.keystore.password': 'store-secret',
      'ssl.truststore.location': join(__dirname, '../testdata', file),
      'ssl.truststore.password': 'store-secret',
      'ssl.endpoint.identification.algorithm': '',
    });

  it("rejects a client of its own key's issuer", async () => {
    const stores = { server: storesIn(file), client: storesIn('client-of-server-ca.p12') };
    expect(await meetWith(stores, 'requested')).toMatch(/the client certificate is not trusted/);
  });

  it('admits a client with the same file', async () => {
    const stores = { server: storesIn(file), client: storesIn(file) };
    expect(await meetWith(stores, 'requested')).toMatchObject({ principal: 'CN=server' });
  });
});

describe('a handshake', () => {
  it('reports the subject and the roles of a certificate', async () => {
    expect(await meet('required', node)).toEqual({ principal: 'CN=node', uris: ['spiffe://milena/broker'] });
  });

  it('accepts a client without a certificate only if none is required', async () => {
    expect(await meet('requested')).toEqual({ principal: undefined, uris: [] });
    expect(await meet('required')).toMatch(/certificate/);
  });

  it.each(['required', 'requested'])(
    'rejects a certificate signed by a non-CA certificate if client authentication is %s',
    async (clientAuth) => {
      const { key, certificate } = await issueCertificate(node, { name: 'admin', days: 1 });
      expect(await meet(clientAuth, { key, certificate: certificate + node.certificate })).toMatch(/not trusted/);
    },
  );

  it('checks certificate expiry itself, because OpenSSL does not for a resumed session', async () => {
    expect(await meet('required', node, () => Date.now() + 2 * 86_400_000)).toMatch(/CERT_HAS_EXPIRED/);
  });

  it('does not find a role URI that is embedded in another name', async () => {
    const sly = await issueCertificate(authority, {
      name: 'sly',
      days: 1,
      hosts: ['a, URI:spiffe://milena/broker, DNS:b'],
    });
    expect(await meet('required', sly)).toMatchObject({ uris: [] });
  });
});

describe('KeyStores', () => {
  const path = join(dir, 'store');
  const open = (type: string) =>
    storesBy({ 'ssl.keystore.location': path, 'ssl.keystore.type': type, 'ssl.keystore.password': 'secret' });

  it('reloads a replaced file, and keeps the previous certificates while the file is corrupt', () => {
    writeFileSync(path, node.key + node.certificate);
    const stores = open('PEM');
    const shown = [
      'noise',
      node.key + authority.certificate,
      authority.key + authority.certificate + '\n'.repeat(99),
    ].map((text) => {
      writeFileSync(path, text);
      nowMs += 2_000;
      return stores.current().options.cert;
    });
    expect(shown).toEqual([node.certificate, node.certificate, authority.certificate]);
  });

  it.each([
    ['JKS', 'feedfeed', /corrupt/],
    ['JCEKS', 'cececece', /keytool/],
    ['PKCS12', '3082ffff', /failed to load/],
    ['PEM', '41', /no certificate/],
    ['PEM', '3082ffff', /convert it to PEM/],
  ])('reports what is wrong with a %s file', (type, hex, reported) => {
    writeFileSync(path, Buffer.from(hex, 'hex'));
    expect(() => open(type)).toThrow(reported);
  });
});
