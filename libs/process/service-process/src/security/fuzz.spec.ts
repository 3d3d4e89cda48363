import { generateKeyPairSync, hash, sign } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig } from '@milena/config';
import { emptyImage } from '@milena/metadata';
import { silentLogger } from '@milena/platform';
import { scramHashes } from '@milena/platform-node';
import { fuzz } from '@milena/platform/testing';
import { digestServer, parseBearer, parsePlain, scramServer, WRONG_PASSWORD, type SaslStep } from '@milena/security';
import { NodeSecurity } from './node-security';

const mechanism = 'SCRAM-SHA-256';
const key = Buffer.alloc(32);
const hashes = scramHashes(mechanism);
const credential = { mechanism, iterations: 4_096, salt: key, storedKey: key, serverKey: key } as const;
const scram = () => scramServer(hashes, 's', (user) => ({ user, ...credential }));
const digest = () =>
  digestServer({ ...hashes, md5: (bytes) => hash('md5', bytes, 'buffer'), nonce: 's', passwordOf: () => 'secret' });

/** Tests whether the server parses the client's second SASL message far enough to check its proof, which is wrong. */
const isProofLookedAt = (begin: () => (message: string) => SaslStep, first: string) => (message: string) => {
  const step = begin();
  step(first);
  const outcome = step(message);
  if (!('rejection' in outcome)) throw new Error('noise was let in');
  return outcome.rejection === WRONG_PASSWORD;
};

/** For each parser: a valid message, and a function that returns whether a message is accepted. */
const PARSERS: Readonly<Record<string, readonly [string, (message: string) => boolean]>> = {
  PLAIN: ['u\0u\0password', (message) => 'user' in parsePlain(message)],
  OAUTHBEARER: ['n,a=u,\x01auth=Bearer a.b.c\x01k=v\x01\x01', (message) => 'token' in parseBearer(message)],
  "SCRAM's first message": ['n,,n=user,r=nonce,k=v', (message) => 'reply' in scram()(message)],
  "SCRAM's last message": [`c=biws,r=cs,p=${key.toString('base64')}`, isProofLookedAt(scram, 'n,,n=u,r=c')],
  'DIGEST-MD5': [
    'username="u",realm="zk-sasl-md5",nonce="s",nc=00000001,cnonce="c",digest-uri="zookeeper/zk-sasl-md5",response=00',
    isProofLookedAt(digest, ''),
  ],
};

it.each(Object.entries(PARSERS))(
  '%s is accepted or rejected without an exception, however it is corrupted',
  (_, [sound, isTaken]) => fuzz(sound, (bytes) => isTaken(bytes.toString())),
);

describe('an authorization header with a token', () => {
  const dir = mkdtempSync(join(tmpdir(), 'milena-keys-'));
  afterAll(() => rmSync(dir, { recursive: true }));

  function loginsFor(keySet: object) {
    writeFileSync(join(dir, 'keys'), JSON.stringify(keySet));
    const overrides = [
      ...['process.roles=gateway', 'node.id=1', 'controller.listener.names=CONTROLLER', `log.dirs=${dir}`],
      ...['controller.quorum.bootstrap.servers=127.0.0.1:1', 'listener.security.protocol.map=HTTP:SASL_SSL'],
      ...['sasl.enabled.mechanisms=OAUTHBEARER', 'connection.failed.authentication.delay.ms=0'],
      ...['issuer', 'audience'].map((claim) => `sasl.oauthbearer.expected.${claim}=us`),
      `sasl.oauthbearer.jwks.endpoint.url=file://${dir}/keys`,
    ];
    const loaded = loadConfig({ environment: {}, hostname: 'h', overrides });
    if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
    return new NodeSecurity(loaded.config, silentLogger).saslAuthenticator('HTTP')!;
  }

  it('authenticates only the user that the issuer named, however it is corrupted', () => {
    const { publicKey, privateKey } = generateKeyPairSync('ed25519');
    const logins = loginsFor({ keys: [publicKey.export({ format: 'jwk' })] });
    const parts = [{ alg: 'EdDSA' }, { sub: 'ann', iss: 'us', aud: 'us', exp: 2 ** 32 }];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    const signature = sign(null, Buffer.from(signed), privateKey).toString('base64url');
    return fuzz(`Bearer ${signed}.${signature}`, async (bytes) => {
      const header = bytes.toString('latin1');
      const outcome = await logins.authenticateHeader(header, { remoteAddress: '10.0.0.1:1', image: () => emptyImage });
      if ('user' in outcome && !header.includes(`${signed}.`)) throw new Error('an unsigned token was accepted');
      return 'user' in outcome;
    });
  });
});
