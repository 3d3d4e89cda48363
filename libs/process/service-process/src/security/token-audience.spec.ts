import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig } from '@milena/config';
import { emptyImage } from '@milena/metadata';
import { silentLogger } from '@milena/platform';
import { NodeSecurity } from './node-security';

const EXPECTED = 'sasl.oauthbearer.expected.audience=us';
const UNVERIFIED = 'sasl.oauthbearer.allow.unverified.audience=true';

const dir = mkdtempSync(join(tmpdir(), 'milena-keys-'));
const { publicKey, privateKey } = generateKeyPairSync('ed25519');
writeFileSync(join(dir, 'keys'), JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
afterAll(() => rmSync(dir, { recursive: true }));

async function isAccepted(keys: readonly string[], aud: string | undefined): Promise<boolean> {
  const overrides = [
    ...['process.roles=gateway', 'node.id=1', 'controller.listener.names=CONTROLLER', `log.dirs=${dir}`],
    ...['controller.quorum.bootstrap.servers=127.0.0.1:1', 'listener.security.protocol.map=HTTP:SASL_SSL'],
    ...['sasl.enabled.mechanisms=OAUTHBEARER', 'connection.failed.authentication.delay.ms=0'],
    ...['sasl.oauthbearer.expected.issuer=idp', `sasl.oauthbearer.jwks.endpoint.url=file://${dir}/keys`, ...keys],
  ];
  const loaded = loadConfig({ environment: {}, hostname: 'h', overrides });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  const parts = [{ alg: 'EdDSA' }, { sub: 'ann', iss: 'idp', aud, exp: 2 ** 32 }];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const header = `Bearer ${signed}.${sign(null, Buffer.from(signed), privateKey).toString('base64url')}`;
  const authenticator = new NodeSecurity(loaded.config, silentLogger).saslAuthenticator('HTTP')!;
  return (
    'user' in (await authenticator.authenticateHeader(header, { remoteAddress: '10.0.0.1:1', image: () => emptyImage }))
  );
}

it.each([
  [[EXPECTED], 'us', true],
  [[EXPECTED], undefined, false],
  [[UNVERIFIED], undefined, true],
  [[UNVERIFIED], 'others', true],
  [[EXPECTED, UNVERIFIED], undefined, false],
  [[EXPECTED, UNVERIFIED], 'others', false],
])('with %j, a token for the audience %s is accepted: %s', async (keys, aud, expected) => {
  expect(await isAccepted(keys, aud)).toBe(expected);
});
