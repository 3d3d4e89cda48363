// Creates and authenticates users. `broker` sends requests as a super user; `broker.saslClient()` opens an
// unauthenticated connection to the SASL listener.
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { until } from '../../process.ts';
import type { RecordingKafkaClient } from '../kafka-protocol/recording-kafka-client.ts';

/** A super user's connection to a broker that also has a SASL listener. */
export interface GuardedBroker extends RecordingKafkaClient {
  saslClient(): RecordingKafkaClient;
}

const salt = Buffer.from('salt');
const iterations = 4_096;
const salted = pbkdf2Sync('password', salt, iterations, 32, 'sha256');
const hmac = (key: Buffer, text: string) => createHmac('sha256', key).update(text).digest();
const types: Record<string, number> = { topic: 2, group: 3, cluster: 4, transaction: 5 };
export const operations =
  'ALL READ WRITE CREATE DELETE ALTER DESCRIBE CLUSTER_ACTION DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE'.split(
    ' ',
  );
export const anyAcl = { ResourceType: 1, ResourcePatternType: 1, Operation: 1, PermissionType: 1 };

/** Parses an ACL such as `allow READ topic`, `deny ALL group some*` or `allow READ topic * 10.0.0.1`. */
export function aclOf(user: string, sentence: string) {
  const [verb, operation, type, name = type === 'cluster' ? 'kafka-cluster' : '*', Host = '*'] = sentence.split(' ');
  const prefix = /^(.+)\*$/.exec(name)?.[1];
  return {
    ResourceType: types[type!]!,
    ResourceName: prefix ?? name,
    ResourcePatternType: prefix ? 4 : 3,
    Principal: `User:${user}`,
    Host,
    Operation: operations.indexOf(operation!) + 2,
    PermissionType: verb === 'deny' ? 2 : 3,
  };
}

/** Authenticates with SCRAM-SHA-256 and returns whether that succeeded. */
async function logIn(client: RecordingKafkaClient, user: string) {
  const say = (text: string) => client.request('SASLAuthenticate', 2, { SASLAuthBytes: btoa(text) });
  if ((await client.request('SASLHandshake', 1, { Mechanism: 'SCRAM-SHA-256' })).ErrorCode !== 0) return false;
  const first = `n=${user},r=nonce`;
  const challenge = atob((await say(`n,,${first}`)).SASLAuthBytes ?? '');
  const final = `c=biws,${challenge.split(',')[0]}`;
  const key = hmac(salted, 'Client Key');
  const signature = hmac(createHash('sha256').update(key).digest(), `${first},${challenge},${final}`);
  return (
    (await say(`${final},p=${Buffer.from(key.map((byte, at) => byte ^ signature[at]!)).toString('base64')}`))
      .ErrorCode === 0
  );
}

/** Runs `use` with a connection of a new user who has these ACLs. */
export async function asUser(
  broker: GuardedBroker,
  name: string,
  sentences: readonly string[],
  use: (send: RecordingKafkaClient['request']) => Promise<void>,
) {
  const user = broker.named(name);
  if (sentences.length > 0)
    await broker.request('CreateACLs', 3, { Creations: sentences.map((each) => aclOf(user, each)) });
  const credential = {
    Mechanism: 1,
    Iterations: iterations,
    Salt: salt.toString('base64'),
    SaltedPassword: salted.toString('base64'),
  };
  await broker.request('AlterUserSCRAMCredentials', 0, { Upsertions: [{ Name: user, ...credential }] });
  await until(`the ACLs of ${user}`, 10_000, async () => {
    const { Resources } = await broker.request('DescribeACLs', 3, { ...anyAcl, Principal: `User:${user}` });
    return (Resources ?? []).flatMap(({ ACLs }) => ACLs).length === sentences.length;
  });
  const client = broker.saslClient();
  try {
    const comeIn = () => until(`${user} to log in`, 10_000, () => logIn(client, user));
    await comeIn();
    await use(async (...request) => {
      const response = await client.request(...request);
      if (response.failure !== undefined) await comeIn();
      return response;
    });
  } finally {
    client.close();
  }
}
