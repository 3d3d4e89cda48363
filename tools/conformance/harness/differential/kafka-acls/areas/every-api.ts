// Every API in its oldest and newest version, sent by users with one permission each or with all but one.
import { until } from '../../../process.ts';
import { plainRequests } from '../../kafka-protocol/plain-requests.ts';
import { aclOf, anyAcl, asUser, operations } from '../users.ts';

const kinds = ['topic', 'group', 'cluster', 'transaction'];
const allBut = (kind?: string) => kinds.filter((each) => each !== kind).map((each) => `allow ALL ${each}`);
const grants = [
  ['nothing', []],
  ...operations.map((operation) => [`${operation} everywhere`, kinds.map((kind) => `allow ${operation} ${kind}`)]),
  ...kinds.map((kind) => [`all but ${kind}`, allBut(kind)]),
  ...kinds.map((kind) => [`only ${kind}`, [`allow ALL ${kind}`]]),
  ...['READ', 'WRITE', 'DESCRIBE'].map((operation) => [
    `all but topic ${operation}`,
    [...allBut(), `deny ${operation} topic`],
  ]),
];

/** The parts of a response that authorization decides: every error code and authorized-operations field. */
function decided(value, field = '') {
  if (typeof value === 'object' && value !== null)
    return Object.entries(value).flatMap(([name, each]) => decided(each, name));
  return /(ErrorCode|AuthorizedOperations|failure)$/.test(field) ? [value] : [];
}

async function servedVersions(broker, api: string, body) {
  const served = [];
  for (let version = api === 'Produce' ? 3 : 0; version <= 4 || served.at(-1) === version - 1; version += 1) {
    if ((await broker.request(api, version, body)).failure === undefined) served.push(version);
    else await until('another connection', 10_000, async () => !(await broker.request('ApiVersions', 0)).failure);
  }
  return new Set([served[0], served.at(-1)]);
}

export async function sendRequests(broker) {
  const requests = await plainRequests(broker);
  for (const beforeAuthentication of ['ApiVersions', 'SASLHandshake', 'SASLAuthenticate'])
    delete requests[beforeAuthentication];
  requests.CreateACLs = { Creations: [aclOf('x', 'allow READ topic x')] };
  requests.DeleteACLs = { Filters: [{ ...anyAcl, Principal: 'User:x' }] };
  const [{ Topic, TopicID }] = requests.Fetch.Topics;
  Object.assign(requests.Produce.Topics[0], { Topic, TopicID });
  Object.assign(requests.SyncGroup, { ProtocolType: 'consumer', Protocol: 'range' });
  requests.Metadata.IncludeTopicAuthorizedOperations = true;
  requests.DescribeCluster.IncludeClusterAuthorizedOperations = true;
  requests.DescribeGroups.IncludeAuthorizedOperations = true;
  const versioned = [];
  for (const [api, body] of Object.entries(requests))
    for (const version of await servedVersions(broker, api, body)) versioned.push([api, version, body]);
  for (const [index, [name, sentences]] of grants.entries())
    await asUser(broker, `user-${index}`, sentences, async (send) => {
      for (const [api, version, body] of versioned)
        broker.record(`${api} ${version} with ${name}`, decided(await send(api, version, body)).join(' '));
    });
}
