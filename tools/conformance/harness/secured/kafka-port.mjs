// Authentication checks on the Kafka listeners. `scene` is the fixture of case `security/authentication`.
import { readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { loadSource } from '../../../generate/load-source.mjs';
import { expect } from '../process.mjs';
import { javaTool, kafkaClients, kafkajsClient } from './kafka-clients.mjs';
import { expectRejection } from './expect-rejection.mjs';

const { issueCertificate, createCertificateAuthority } = await loadSource('libs/adapter/tls/src/certificates.ts');
const { kcat, kafkajs } = kafkaClients;
const wrongPassword = /wrong user name or password/;

/** The five ways in which user alice can authenticate. */
export async function waysIn({ node, folder, issuer, password }) {
  const common = { address: node.at.CLIENTS, topic: 'orders', ca: folder.file('ca.crt'), user: 'alice' };
  const withPassword = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'].map((mechanism) => [
    mechanism,
    { ...common, mechanism, password },
  ]);
  return {
    mTLS: { ...common, address: node.at.MTLS, pem: await folder.certificate('alice') },
    ...Object.fromEntries(withPassword),
    OAUTHBEARER: {
      ...common,
      mechanism: 'OAUTHBEARER',
      token: await issuer.token('alice'),
      tokenUrl: `${issuer.url}/token`,
    },
  };
}

export async function everyClient({ ways }) {
  for (const [name, client] of Object.entries(kafkaClients))
    for (const [way, login] of Object.entries(ways))
      await client(login).catch((error) => expect(false, `${name} with ${way}: ${error.message}`));
}

export async function wrongSecrets(scene) {
  const { ways, issuer, canary } = scene;
  const listTopics = (login) => javaTool(login, 'kafka-topics', '--list');
  for (const client of Object.values({ ...kafkaClients, Java: listTopics }))
    await expectRejection(scene, () => client({ ...ways['SCRAM-SHA-512'], password: canary() }), wrongPassword);
  for (const login of [
    { ...ways.PLAIN, password: canary() },
    { ...ways.PLAIN, user: 'x' },
    { ...ways['SCRAM-SHA-256'], user: 'x' },
  ])
    await expectRejection(scene, () => kafkajs(login), wrongPassword);
  const [, claims] = ways.OAUTHBEARER.token.split('.');
  const tokens = [
    [await issuer.token('alice', { exp: 1 }), /the token has expired/],
    [await issuer.token('alice', { aud: 'another' }), /not valid.*aud/],
    [await issuer.token('alice', { iss: 'another' }), /not valid.*iss/],
    [`${Buffer.from('{"alg":"none"}').toString('base64url')}.${claims}.`, /not valid.*alg/],
    [(await issuer.token('mallory')).replace(/\..*\./, `.${claims}.`), /not valid.*signature/],
    [canary(), /not valid/],
  ];
  for (const [token, told] of tokens) await expectRejection(scene, () => kafkajs({ ...ways.OAUTHBEARER, token }), told);
  await issuer.rotate();
  await kafkajs({ ...ways.OAUTHBEARER, token: await issuer.token('alice') });
  await expectRejection(scene, () => kafkajs(ways.OAUTHBEARER), /not valid.*key/);
}

export async function wrongCertificates(scene) {
  const { ways, folder } = scene;
  const [key, certificate] = ['ca.key', 'ca.crt'].map((name) => readFileSync(folder.file(name), 'utf8'));
  const pem = folder.file('wrong.pem');
  const wrong = [
    [{ key, certificate }, -0.5, /CERT_HAS_EXPIRED/],
    [await createCertificateAuthority({ name: 'foreign', days: 1 }), 1, /not trusted/],
  ];
  for (const [authority, days, noted] of wrong) {
    writeFileSync(pem, Object.values(await issueCertificate(authority, { name: 'alice', days })).join(''));
    await expectRejection(scene, () => kafkajs({ ...ways.mTLS, pem }), /connection/i, noted);
  }
  await expectRejection(scene, () => kcat({ ...ways.mTLS, pem: undefined }), /certificate required/, /certificate/);
  const address = ways.PLAIN.address.replace('127.0.0.1', '127.1');
  await expectRejection(scene, () => kcat({ ...ways.PLAIN, address }), /certificate verify failed/, /alert/);
}

export async function aclsByBothTools(scene) {
  const { ways, node, folder } = scene;
  const admin = { ...ways['SCRAM-SHA-512'], user: 'admin', password: folder.admin['sasl.password'] };
  const rule = '--deny-principal User:alice --operation Write --topic ord --resource-pattern-type prefixed';
  await javaTool(admin, 'kafka-acls', `--add ${rule}`);
  await expectRejection(scene, () => kcat(ways.mTLS), /Topic authorization failed/, /"denied".*User:alice.*WRITE/);
  const why = await node.admin('acl why alice WRITE topic orders');
  expect(why.includes('deny User:alice WRITE topic ord*'), why);
  await javaTool(admin, 'kafka-acls', `--remove --force ${rule}`);
  expect((await javaTool(ways.PLAIN, 'kafka-topics', '--list')).trim() === 'orders', 'alice sees other topics');
}

/** Checks revoked credentials. SCRAM-SHA-256 sessions expire after `loginMs` here. */
export async function revoked(scene) {
  const { ways, node, loginMs } = scene;
  const client = kafkajsClient(ways['SCRAM-SHA-256'], { reauthenticationThreshold: loginMs / 2 }).admin();
  try {
    await client.connect();
    await delay(loginMs);
    await client.listTopics();
    await node.admin('user delete alice');
    await delay(loginMs);
    await expectRejection(scene, () => client.listTopics(), wrongPassword);
    await expectRejection(scene, () => kcat(ways.PLAIN), wrongPassword);
  } finally {
    await client.disconnect();
  }
}
