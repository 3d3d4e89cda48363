// Authentication checks on the Kafka listeners. `fixture` belongs to case `security/authentication`.
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type * as Certificates from '../../../../libs/adapter/tls/src/certificates.ts';
import { loadSource } from '../../../generate/load-source.ts';
import { expect } from '../process.ts';
import type { Issuer } from './issuer.ts';
import { javaTool, kafkaClients, kafkajsClient, type Login, type TopicLogin } from './kafka-clients.ts';
import { expectRejection } from './expect-rejection.ts';
import type { SecuredNode } from './secured-node.ts';
import type { SecurityDirectory } from './security-directory.ts';

/** The logins of user alice, by mechanism. */
export type Ways = Record<'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512', TopicLogin> & {
  mTLS: TopicLogin & { pem: string };
  OAUTHBEARER: TopicLogin & { token: string };
};

/** What the steps of case `security/authentication` share. */
export interface SecurityFixture {
  directory: SecurityDirectory;
  issuer: Issuer;
  node: SecuredNode;
  ways: Ways;
  /** The password of user alice. */
  password: string;
  /** Every secret so far. */
  canaries: string[];
  /** Adds a secret to `canaries`, by default a new one, and returns it. */
  canary: (secret?: string) => string;
  /** Texts that must contain no secret, by their origin. */
  seen: { traces: string; [origin: string]: string };
  /** Reads the audit log. */
  audit: () => string;
  /** The lifetime of a SCRAM-SHA-256 session. */
  loginMs: number;
}

const { issueCertificate, createCertificateAuthority }: typeof Certificates = await loadSource(
  'libs/adapter/tls/src/certificates.ts',
);
const { kcat, kafkajs } = kafkaClients;
const wrongPassword = /wrong user name or password/;

/** The five ways in which user alice can authenticate. */
export async function waysIn({
  node,
  directory,
  issuer,
  password,
}: Pick<SecurityFixture, 'node' | 'directory' | 'issuer' | 'password'>): Promise<Ways> {
  const common = { address: node.at.CLIENTS, topic: 'orders', ca: directory.file('ca.crt'), user: 'alice' };
  const withPassword = (mechanism: string) => ({ ...common, mechanism, password });
  return {
    mTLS: { ...common, address: node.at.MTLS, pem: await directory.certificate('alice') },
    PLAIN: withPassword('PLAIN'),
    'SCRAM-SHA-256': withPassword('SCRAM-SHA-256'),
    'SCRAM-SHA-512': withPassword('SCRAM-SHA-512'),
    OAUTHBEARER: {
      ...common,
      mechanism: 'OAUTHBEARER',
      token: await issuer.token('alice'),
      tokenUrl: `${issuer.url}/token`,
    },
  };
}

export async function everyClient({ ways }: SecurityFixture) {
  for (const [name, client] of Object.entries(kafkaClients))
    for (const [way, login] of Object.entries(ways))
      await client(login).catch((error: Error) => expect(false, `${name} with ${way}: ${error.message}`));
}

export async function wrongSecrets(fixture: SecurityFixture) {
  const { ways, issuer, canary } = fixture;
  const listTopics = (login: Login) => javaTool(login, 'kafka-topics', '--list');
  for (const client of Object.values({ ...kafkaClients, Java: listTopics }))
    await expectRejection(fixture, () => client({ ...ways['SCRAM-SHA-512'], password: canary() }), wrongPassword);
  for (const login of [
    { ...ways.PLAIN, password: canary() },
    { ...ways.PLAIN, user: 'x' },
    { ...ways['SCRAM-SHA-256'], user: 'x' },
  ])
    await expectRejection(fixture, () => kafkajs(login), wrongPassword);
  const [, claims] = ways.OAUTHBEARER.token.split('.');
  const tokens: [string, RegExp][] = [
    [await issuer.token('alice', { exp: 1 }), /the token has expired/],
    [await issuer.token('alice', { aud: 'another' }), /not valid.*aud/],
    [await issuer.token('alice', { iss: 'another' }), /not valid.*iss/],
    [`${Buffer.from('{"alg":"none"}').toString('base64url')}.${claims}.`, /not valid.*alg/],
    [(await issuer.token('mallory')).replace(/\..*\./, `.${claims}.`), /not valid.*signature/],
    [canary(), /not valid/],
  ];
  for (const [token, expected] of tokens)
    await expectRejection(fixture, () => kafkajs({ ...ways.OAUTHBEARER, token }), expected);
  await issuer.rotate();
  await kafkajs({ ...ways.OAUTHBEARER, token: await issuer.token('alice') });
  await expectRejection(fixture, () => kafkajs(ways.OAUTHBEARER), /not valid.*key/);
}

export async function wrongCertificates(fixture: SecurityFixture) {
  const { ways, directory } = fixture;
  const [key, certificate] = ['ca.key', 'ca.crt'].map((name) => readFileSync(directory.file(name), 'utf8'));
  const pem = directory.file('wrong.pem');
  const wrong: [Certificates.KeyPair, number, RegExp][] = [
    [{ key: key!, certificate: certificate! }, -0.5, /CERT_HAS_EXPIRED/],
    [await createCertificateAuthority({ name: 'foreign', days: 1 }), 1, /not trusted/],
  ];
  for (const [authority, days, noted] of wrong) {
    writeFileSync(pem, Object.values(await issueCertificate(authority, { name: 'alice', days })).join(''));
    await expectRejection(fixture, () => kafkajs({ ...ways.mTLS, pem }), /connection/i, noted);
  }
  await expectRejection(fixture, () => kcat({ ...ways.mTLS, pem: undefined }), /certificate required/, /certificate/);
  const address = ways.PLAIN.address.replace('127.0.0.1', '127.1');
  await expectRejection(fixture, () => kcat({ ...ways.PLAIN, address }), /certificate verify failed/, /alert/);
}

export async function aclsByBothTools(fixture: SecurityFixture) {
  const { ways, node, directory } = fixture;
  const admin = { ...ways['SCRAM-SHA-512'], user: 'admin', password: directory.admin['sasl.password'] };
  const rule = '--deny-principal User:alice --operation Write --topic ord --resource-pattern-type prefixed';
  await javaTool(admin, 'kafka-acls', `--add ${rule}`);
  await expectRejection(fixture, () => kcat(ways.mTLS), /Topic authorization failed/, /"denied".*User:alice.*WRITE/);
  const why = await node.admin('acl why alice WRITE topic orders');
  expect(why.includes('deny User:alice WRITE topic ord*'), why);
  await javaTool(admin, 'kafka-acls', `--remove --force ${rule}`);
  expect((await javaTool(ways.PLAIN, 'kafka-topics', '--list')).trim() === 'orders', 'alice sees other topics');
}

/** Checks revoked credentials. SCRAM-SHA-256 sessions expire after `loginMs` here. */
export async function revoked(fixture: SecurityFixture) {
  const { ways, node, loginMs } = fixture;
  const client = kafkajsClient(ways['SCRAM-SHA-256'], { reauthenticationThreshold: loginMs / 2 }).admin();
  try {
    await client.connect();
    await delay(loginMs);
    await client.listTopics();
    await node.admin('user delete alice');
    await delay(loginMs);
    await expectRejection(fixture, () => client.listTopics(), wrongPassword);
    await expectRejection(fixture, () => kcat(ways.PLAIN), wrongPassword);
  } finally {
    await client.disconnect();
  }
}
