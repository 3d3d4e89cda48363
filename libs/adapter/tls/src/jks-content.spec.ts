import { silentLogger } from '@milena/platform';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { KeyStores } from './key-stores';

const testdata = (name: string) => resolve(__dirname, '../testdata', name);
const directory = mkdtempSync(join(tmpdir(), 'milena-jks-'));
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
