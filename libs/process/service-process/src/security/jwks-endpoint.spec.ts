import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer, type Server, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig } from '@milena/config';
import { emptyImage } from '@milena/metadata';
import { createRecordingLogger } from '@milena/platform/testing';
import { createCertificateAuthority, issueCertificate, type KeyPair } from '@milena/tls';
import { NodeSecurity } from './node-security';

const dir = mkdtempSync(join(tmpdir(), 'milena-jwks-'));
const TRUSTSTORE = `ssl.truststore.type=PEM ssl.truststore.location="${dir}/ca.pem"`;
const KEYSTORE = `ssl.keystore.type=PEM ssl.keystore.location="${dir}/own.pem"`;
const { publicKey, privateKey } = generateKeyPairSync('ed25519');
const JWKS = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
const RESPONSES: Readonly<Record<string, readonly [status: number, headers: Record<string, string>, body?: string]>> = {
  '/keys': [200, {}, JWKS],
  '/moved': [301, { location: '/moved-again' }],
  '/moved-again': [307, { location: 'keys' }],
  '/loop': [302, { location: '/loop' }],
  '/to-plaintext': [302, { location: 'http://127.0.0.1:1/keys' }],
  '/to-file': [302, { location: `file://${dir}/keys` }],
  '/failing': [503, {}, JWKS],
  '/page': [200, {}, '<html>Sign in</html>'],
  '/large': [200, {}, JWKS.padEnd(5_000_000)],
};
const respond: RequestListener = ({ url = '' }, response) => {
  const [status, headers, body] = RESPONSES[url] ?? [404, {}];
  response.writeHead(status, headers).end(body);
};
const servers: Server[] = [];
let authority: KeyPair;
let own: KeyPair;

beforeAll(async () => {
  authority = await createCertificateAuthority({ name: 'private CA', days: 1 });
  own = await issueCertificate(authority, { name: 'issuer', hosts: ['127.0.0.1'], days: 1 });
  writeFileSync(join(dir, 'ca.pem'), authority.certificate);
  writeFileSync(join(dir, 'own.pem'), own.key + own.certificate);
});
afterAll(() => {
  for (const server of servers) server.close().closeAllConnections();
  rmSync(dir, { recursive: true });
});

async function startIssuer(options: ServerOptions = {}): Promise<string> {
  const server = createServer({ key: own.key, cert: own.certificate, ...options }, respond);
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function startNode(url: string, jaasOptions: string) {
  const module = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule';
  const overrides = [
    ...['process.roles=gateway', 'node.id=1', 'controller.listener.names=CONTROLLER', `log.dirs=${dir}`],
    ...['controller.quorum.bootstrap.servers=127.0.0.1:1', 'listener.security.protocol.map=HTTP:SASL_SSL'],
    ...['sasl.enabled.mechanisms=OAUTHBEARER', 'connection.failed.authentication.delay.ms=0'],
    ...['sasl.oauthbearer.expected.issuer=idp', 'sasl.oauthbearer.expected.audience=us'],
    `sasl.oauthbearer.jwks.endpoint.url=${url}`,
    `listener.name.http.oauthbearer.sasl.jaas.config=${module} required ${jaasOptions};`,
  ];
  const loaded = loadConfig({ environment: {}, hostname: 'h', overrides });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  const logger = createRecordingLogger();
  return { logger, authenticator: new NodeSecurity(loaded.config, logger).saslAuthenticator('HTTP')! };
}

/** Returns `accepted`, or else the node's log. */
async function logIn(url: string, jaasOptions: string): Promise<string> {
  const { logger, authenticator } = startNode(url, jaasOptions);
  const parts = [{ alg: 'EdDSA' }, { sub: 'ann', iss: 'idp', aud: 'us', exp: 2 ** 32 }];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const header = `Bearer ${signed}.${sign(null, Buffer.from(signed), privateKey).toString('base64url')}`;
  const from = { remoteAddress: '127.0.0.1:1', image: () => emptyImage };
  return 'user' in (await authenticator.authenticateHeader(header, from)) ? 'accepted' : JSON.stringify(logger.lines);
}

it('trusts the CA in the JAAS options, and only for their listener', async () => {
  const url = `${await startIssuer()}/keys`;
  expect(await logIn(url, TRUSTSTORE)).toBe('accepted');
  const log = await logIn(url, '');
  expect(log).toContain(url);
  expect(log).toMatch(/unable to verify.*ssl.truststore.location/);
});

it('presents the certificate in the JAAS options', async () => {
  const url = `${await startIssuer({ requestCert: true, ca: authority.certificate })}/keys`;
  expect(await logIn(url, `${TRUSTSTORE} ${KEYSTORE}`)).toBe('accepted');
  expect(await logIn(url, TRUSTSTORE)).toContain('failed to fetch JWKS');
});

it('verifies the host name whatever the JAAS options say, as Kafka does', async () => {
  const url = `${await startIssuer()}/keys`.replace('127.0.0.1', 'localhost');
  expect(await logIn(url, `${TRUSTSTORE} ssl.endpoint.identification.algorithm=""`)).toContain('does not match');
});

it.each([
  [`ssl.truststore.location="${dir}/missing"`, /sasl.jaas.config.*failed to load ssl.truststore .*missing/],
  [`ssl.truststore.locaton="${dir}/ca.pem"`, /ssl.truststore.locaton.*does not support/],
  ['ssl.engine.factory.class="com.example.Factory"', /ssl.engine.factory.class.*does not support/],
])('does not start with the JAAS option %s', (option, message) => {
  expect(() => startNode('https://127.0.0.1:1/keys', option)).toThrow(message);
});

it.each([
  ['/moved', 'accepted'],
  ['/loop', 'more than 20 redirects'],
  ['/to-plaintext', 'redirects to http://127.0.0.1:1/keys'],
  ['/to-file', 'redirects to file:'],
  ['/missing', 'HTTP status 404'],
  ['/failing', 'HTTP status 503'],
  ['/page', 'is not a JWKS'],
  ['/large', 'larger than'],
])('reports the response at %s as: %s', async (path, outcome) => {
  expect(await logIn((await startIssuer()) + path, TRUSTSTORE)).toContain(outcome);
});

it('names the error of a connection', async () => {
  const url = await startIssuer();
  await once(servers.pop()!.close(), 'close');
  expect(await logIn(url, '')).toContain('ECONNREFUSED');
});
