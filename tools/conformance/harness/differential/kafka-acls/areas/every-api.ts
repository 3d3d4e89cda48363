// Every API in its oldest and newest version, sent by users with one permission each or with all but one.
import { until } from '../../../process.ts';
import { plainRequests } from '../../kafka-protocol/plain-requests.ts';
import type { RecordingKafkaClient } from '../../kafka-protocol/recording-kafka-client.ts';
import { aclOf, anyAcl, asUser, operations, type GuardedBroker } from '../users.ts';

const kinds = ['topic', 'group', 'cluster', 'transaction'];
const allBut = (kind?: string) => kinds.filter((each) => each !== kind).map((each) => `allow ALL ${each}`);
type Grant = [name: string, sentences: string[]];
const grants: Grant[] = [
  ['nothing', []],
  ...operations.map((operation): Grant => [
    `${operation} everywhere`,
    kinds.map((kind) => `allow ${operation} ${kind}`),
  ]),
  ...kinds.map((kind): Grant => [`all but ${kind}`, allBut(kind)]),
  ...kinds.map((kind): Grant => [`only ${kind}`, [`allow ALL ${kind}`]]),
  ...['READ', 'WRITE', 'DESCRIBE'].map((operation): Grant => [
    `all but topic ${operation}`,
    [...allBut(), `deny ${operation} topic`],
  ]),
];

/** The parts of a response that authorization decides: every error code and authorized-operations field. */
function decided(value: unknown, field = ''): unknown[] {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, each]: [string, unknown]) => decided(each, name));
  return /(ErrorCode|AuthorizedOperations|failure)$/.test(field) ? [value] : [];
}

async function servedVersions(broker: RecordingKafkaClient, api: string, body: object) {
  const served = [];
  for (let version = api === 'Produce' ? 3 : 0; version <= 4 || served.at(-1) === version - 1; version += 1) {
    if ((await broker.request(api, version, body)).failure === undefined) served.push(version);
    else await until('another connection', 10_000, async () => !(await broker.request('ApiVersions', 0)).failure);
  }
  return new Set([served[0]!, served.at(-1)!]);
}

export async function sendRequests(broker: GuardedBroker) {
  const requests = await plainRequests(broker);
  const bodies: Record<string, object> = requests;
  for (const beforeAuthentication of ['ApiVersions', 'SASLHandshake', 'SASLAuthenticate'])
    delete bodies[beforeAuthentication];
  requests.CreateACLs = { Creations: [aclOf('x', 'allow READ topic x')] };
  bodies.DeleteACLs = { Filters: [{ ...anyAcl, Principal: 'User:x' }] };
  const { Topic, TopicID } = requests.Fetch.Topics[0]!;
  Object.assign(requests.Produce.Topics[0]!, { Topic, TopicID });
  Object.assign(requests.SyncGroup, { ProtocolType: 'consumer', Protocol: 'range' });
  Object.assign(requests.Metadata, { IncludeTopicAuthorizedOperations: true });
  Object.assign(requests.DescribeCluster, { IncludeClusterAuthorizedOperations: true });
  Object.assign(requests.DescribeGroups, { IncludeAuthorizedOperations: true });
  const versioned: [api: string, version: number, body: object][] = [];
  for (const [api, body] of Object.entries(requests))
    for (const version of await servedVersions(broker, api, body)) versioned.push([api, version, body]);
  for (const [index, [name, sentences]] of grants.entries())
    await asUser(broker, `user-${index}`, sentences, async (send) => {
      for (const [api, version, body] of versioned)
        broker.record(`${api} ${version} with ${name}`, decided(await send(api, version, body)).join(' '));
    });
}
