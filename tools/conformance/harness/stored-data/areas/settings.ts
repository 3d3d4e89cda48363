// SCRAM users, ACLs, quotas and dynamic configs, of which some were removed again.
import { deepStrictEqual, match } from 'node:assert/strict';
import { pbkdf2Sync } from 'node:crypto';
import type { KcatMetadata } from '../../clients/kcat.ts';
import { run } from '../../process.ts';
import { MECHANISMS, WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const PASSWORD = 'password-of-alice';
const ITERATIONS = 4096;
const BROKER = { ResourceType: 4, ResourceName: '1' };
const TOPIC = { ResourceType: 2, ResourceName: 'consumed' };
const ANY = 1;
const QUOTAS = [
  { Entity: [{ Type: 'ip', Name: '192.0.2.1' }], Ops: [{ Key: 'connection_creation_rate', Value: 20 }] },
  {
    Entity: [
      { Type: 'user', Name: 'alice' },
      { Type: 'client-id', Name: 'app' },
    ],
    Ops: [{ Key: 'producer_byte_rate', Value: 1000 }],
  },
];

const hasAccessControl = (stored: StoredCluster) => stored.has('quorum') || stored.has('zookeeperAcls');

export async function write(stored: StoredCluster) {
  await stored.setConfigs({ ...BROKER, ResourceName: '' }, { 'log.retention.ms': '987654321' });
  await stored.setConfigs(BROKER, { 'message.max.bytes': '1234567' });
  await stored.setConfigs(TOPIC, { 'max.message.bytes': '54321', 'min.insync.replicas': '1' });
  if (!hasAccessControl(stored)) return;
  for (const Name of ['alice', 'bob']) {
    const Upsertions = ['sha256', 'sha512'].map((hash, index) => {
      const salt = Buffer.from(`salt of ${Name}`);
      const SaltedPassword = pbkdf2Sync(PASSWORD, salt, ITERATIONS, 32 * (index + 1), hash).toString('base64');
      return { Name, Mechanism: index + 1, Iterations: ITERATIONS, Salt: salt.toString('base64'), SaltedPassword };
    });
    // A request may name a user only once.
    for (const each of Upsertions) await stored.request('AlterUserSCRAMCredentials', 0, { Upsertions: [each] });
  }
  await stored.request('AlterClientQuotas', 1, { Entries: QUOTAS });
  for (const line of [
    'user delete bob',
    'acl allow alice READ topic co*',
    `acl deny alice ALL topic consumed --host ${stored.has('cidrAcls') ? '127.0.0.0/8' : '127.0.0.1'}`,
    ...(stored.has('schemas') ? ['acl allow alice READ subject order'] : []),
    'acl allow alice READ topic table',
    'acl remove alice READ topic table',
  ])
    await stored.milena(line);
}

/** Returns the principal and the resource of each ACL. */
export async function listAcls(stored: StoredCluster) {
  const filter = { ResourceType: ANY, ResourcePatternType: ANY, Operation: ANY, PermissionType: ANY };
  const { Resources } = await stored.request('DescribeACLs', 3, filter);
  return (Resources ?? []).flatMap(({ ResourceName, ACLs }) =>
    ACLs.map(({ Principal }) => `${Principal} ${ResourceName}`),
  );
}

/** Returns the entity and the values of each quota. */
export async function listQuotas(stored: StoredCluster) {
  const { Entries } = await stored.request('DescribeClientQuotas', 1, { Components: [] });
  return (Entries ?? []).map(
    ({ Entity, Values }) => `${Entity.map(({ Name }) => Name).sort()} ${Values.map(({ Value }) => Value)}`,
  );
}

/** Checks the users, ACLs and quotas, which a cluster that was restored from the backup has too. */
export async function checkAccess(stored: StoredCluster) {
  const withoutMirrored = (lines: string[]) => lines.filter((line) => !line.includes('carol')).sort();
  const { Results } = await stored.request('DescribeUserSCRAMCredentials', 0, { Users: null });
  deepStrictEqual(
    Results?.map(({ User }) => User),
    ['alice'],
  );
  deepStrictEqual(withoutMirrored(await listAcls(stored)), ['User:alice co', 'User:alice consumed']);
  deepStrictEqual(withoutMirrored(await listQuotas(stored)), ['192.0.2.1 20', 'alice,app 1000']);
  if (stored.has('schemas')) match(await stored.milena('acl list --subjects'), /alice.*order|order.*alice/);
}

async function configOf(stored: StoredCluster, resource: object, ConfigNames: string[]) {
  const { Resources } = await stored.request('DescribeConfigs', 4, { Resources: [{ ...resource, ConfigNames }] });
  return ConfigNames.map((name) => Resources[0].Configs.find(({ Name }) => Name === name)?.Value);
}

export async function check(stored: StoredCluster) {
  deepStrictEqual(await configOf(stored, BROKER, ['log.retention.ms', 'message.max.bytes']), ['987654321', '1234567']);
  deepStrictEqual(await configOf(stored, TOPIC, ['max.message.bytes']), ['54321']);
  if (!hasAccessControl(stored)) return;
  await checkAccess(stored);

  const address = stored.cluster.listener('broker', 2, 'SASL_PLAINTEXT');
  for (const mechanism of MECHANISMS) {
    const user = ['sasl.username=alice', `sasl.password=${PASSWORD}`, `sasl.mechanism=${mechanism}`];
    const settings = ['security.protocol=SASL_PLAINTEXT', ...user].flatMap((each) => ['-X', each]);
    const { stdout } = await run('kcat', ['-L', '-J', '-m', '120', '-b', address, ...settings], {
      timeoutMs: WITHIN_MS,
    });
    const metadata: KcatMetadata = JSON.parse(stdout);
    deepStrictEqual(
      metadata.topics.map(({ topic }) => topic),
      ['codecs'],
    );
  }
}
