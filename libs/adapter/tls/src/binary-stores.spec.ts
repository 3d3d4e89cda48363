import { silentLogger } from '@milena/platform';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { KeyStores } from './key-stores';
import { pkcs12Keystore } from './pkcs12-content';

const testdata = (name: string) => resolve(__dirname, '../testdata', name);
const directory = mkdtempSync(join(tmpdir(), 'milena-stores-'));
afterAll(() => rmSync(directory, { recursive: true }));

type Config = Readonly<Record<string, string | undefined>>;

function load(store: 'keystore' | 'truststore', file: string, overrides: Config = {}) {
  const config: Config = {
    [`ssl.${store}.location`]: testdata(file),
    [`ssl.${store}.type`]: 'JKS',
    [`ssl.${store}.password`]: 'store-secret',
    ...overrides,
  };
  const { cert, ca } = new KeyStores((key) => config[key], silentLogger, {
    checkUris() {},
    nowMs: () => performance.now(),
  }).current().options;
  const certificates = String(cert ?? ca).match(/-----BEGIN[^]*?END CERTIFICATE-----/g) ?? [];
  return certificates.map((certificate) => new X509Certificate(certificate).subject);
}

describe('a JKS keystore', () => {
  it.each([
    ['an RSA key beside a trusted certificate', 'rsa.jks', {}, 'CN=rsa'],
    ['an EC key with its own password', 'ec-key-password.jks', { 'ssl.key.password': 'key-secret' }, 'CN=ec'],
    ['JKS although its type is PKCS12', 'rsa.jks', { 'ssl.keystore.type': 'PKCS12' }, 'CN=rsa'],
    ['PKCS#12 although its type is JKS', 'ec.p12', {}, 'CN=ec'],
  ])('may be %s', (_, file, config, subject) => {
    expect(load('keystore', file, config)).toEqual([subject, 'CN=ca']);
  });

  it.each([
    ['rsa.jks', { 'ssl.keystore.password': 'wrong' }, /rsa.jks: .*password is wrong, or the file is corrupt/],
    ['rsa.jks', { 'ssl.keystore.password': undefined }, /ssl.keystore.password is not set/],
    ['rsa.jks', { 'ssl.key.password': 'wrong' }, /key 'node'.*ssl.key.password/],
    ['ec-key-password.jks', {}, /key 'node'.*ssl.key.password/],
    ['ed25519.jks', {}, /key 'node'.*keytool -importkeystore/],
    ['truststore.jks', {}, /no private key/],
  ])('%s is rejected with %j', (file, config, message) => {
    expect(() => load('keystore', file, config)).toThrow(message);
  });
});

describe('a JKS truststore', () => {
  it.each(['store-secret', undefined])('is read with the password %s', (password) => {
    expect(load('truststore', 'truststore.jks', { 'ssl.truststore.password': password })).toEqual(['CN=ca']);
  });

  it('trusts the certificate of a key entry but not its issuers, as Java does', () => {
    expect(load('truststore', 'ec-key-password.jks')).toEqual(['CN=ec']);
  });

  const intact = readFileSync(testdata('truststore.jks'));
  it.each([
    ['a flipped bit', intact.map((byte, at) => (at === 300 ? byte ^ 1 : byte)), 'store-secret'],
    ['a truncated header', intact.subarray(0, 10), 'store-secret'],
    ['a truncated certificate and no password', intact.subarray(0, 200), undefined],
  ])('is rejected with %s', (_, bytes, password) => {
    const path = join(directory, 'corrupt.jks');
    writeFileSync(path, bytes);
    expect(() => load('truststore', path, { 'ssl.truststore.password': password })).toThrow(/file is corrupt/);
  });
});

describe('a PKCS#12 keystore', () => {
  it.each(['combined.p12', 'two-keys.p12', 'openssl-key.p12'])(
    '%s presents the chain of its first key, and no other certificate',
    (file) => expect(load('keystore', file)).toEqual(['CN=server', 'CN=server-ca']),
  );

  it('may list the CA first, as keytool writes it', () => {
    expect(load('keystore', 'rsa.p12')).toEqual(['CN=rsa', 'CN=ca']);
  });

  it('is rejected without a key', () => {
    expect(() => load('keystore', 'openssl-no-key.p12')).toThrow(/no private key/);
  });
});

describe('a PEM keystore', () => {
  const { key, certificates } = pkcs12Keystore(readFileSync(testdata('ec.p12')), 'store-secret');
  function loadPem(...blocks: (string | undefined)[]): string[] {
    writeFileSync(join(directory, 'node.pem'), blocks.join(''));
    return load('keystore', join(directory, 'node.pem'), { 'ssl.keystore.type': 'PEM' });
  }

  it('may list the CA first', () => {
    expect(loadPem(...certificates.toReversed(), key)).toEqual(['CN=ec', 'CN=ca']);
  });

  it('is rejected without the certificate of its key, and the error does not blame the password', () => {
    expect(() => loadPem(key, certificates[1])).toThrow(
      /node.pem: no certificate of the keystore belongs to its private key$/,
    );
  });
});

describe('a truststore', () => {
  // The subjects are the accepted issuers of the PKIX trust manager of Java 17.
  it.each([
    ['combined.p12', ['CN=client-ca', 'CN=server']],
    ['combined.jks', ['CN=client-ca', 'CN=server']],
    ['two-keys.p12', ['CN=client-ca', 'CN=second', 'CN=server']],
    ['openssl-key.p12', ['CN=server']],
    ['ec.p12', ['CN=ec']],
  ])('%s trusts what Java trusts', (file, subjects) => {
    expect(load('truststore', file).sort()).toEqual(subjects);
  });

  it('is rejected if none of its certificates is marked as trusted', () => {
    expect(() => load('truststore', 'openssl-no-key.p12')).toThrow(/no trusted certificate.*keytool -importcert/);
  });

  it('is rejected if all its certificates are malformed', () => {
    const path = join(directory, 'malformed.pem');
    writeFileSync(path, '-----BEGIN CERTIFICATE-----AAAA-----END CERTIFICATE-----');
    expect(() => load('truststore', path, { 'ssl.truststore.type': 'PEM' })).toThrow(/no certificate/);
  });
});
