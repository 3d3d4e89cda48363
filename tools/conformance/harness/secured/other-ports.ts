// Security checks on the gateway, inter-service and ZooKeeper ports. `fixture` belongs to
// `security/authentication`.
import { readFileSync } from 'node:fs';
import { request, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import type { AdminMethod, AdminRequest, AdminResponse } from '../clients/admin-messages.ts';
import { zookeeperMain } from '../clients/zkcli.ts';
import { milenaJson } from '../cluster.ts';
import { grpcurl, python } from '../prerequisites.ts';
import { expect, run } from '../process.ts';
import { expectRejection } from './expect-rejection.ts';
import type { SecurityFixture } from './kafka-port.ts';

const showing = (pem: string) => ['-cert', pem, '-key', pem];
const basic = (user: string, password: string) => ['-H', `authorization: Basic ${btoa(`${user}:${password}`)}`];

const caller =
  ({ directory, node }: SecurityFixture, listener: keyof SecurityFixture['node']['at']) =>
  async <Response>(as: readonly string[], method: string, body: object = {}): Promise<Response> => {
    const args = ['-cacert', directory.file('ca.crt'), ...as, '-d', JSON.stringify(body)];
    return JSON.parse((await run(grpcurl(), [...args, node.at[listener], `milena.${method}`])).stdout);
  };

/** Sends an HTTPS request, a POST if there is a `body`, and returns the response body. */
export function https(
  { directory }: Pick<SecurityFixture, 'directory'>,
  url: string,
  { body, ...options }: RequestOptions & { body?: string } = {},
) {
  const posted = body && { method: 'POST', headers: { 'content-type': 'application/json' } };
  return new Promise<string>((resolve, reject) =>
    request(`https://${url}`, { ca: readFileSync(directory.file('ca.crt')), ...posted, ...options }, (incoming) =>
      resolve(text(incoming)),
    )
      .on('error', reject)
      .end(body),
  );
}

export async function gateway(fixture: SecurityFixture) {
  const { ways, issuer, directory, node, password, canary } = fixture;
  const call = <Method extends AdminMethod>(as: readonly string[], method: Method, body?: AdminRequest<Method>) =>
    caller(fixture, 'GRPC')<AdminResponse<Method>>(as, `admin.v1.${method}`, body);
  const alice = [
    showing(ways.mTLS.pem),
    ['-H', `authorization: Bearer ${await issuer.token('alice')}`],
    basic('alice', password),
  ];
  const hidden = { name: 'topics/salaries' };
  for (const as of alice) {
    const { topics } = await call(as, 'TopicService/ListTopics');
    expect(topics!.map(({ name }) => name).join() === 'topics/orders', `alice sees ${JSON.stringify(topics)}`);
    await expectRejection(
      fixture,
      () => call(as, 'TopicService/DeleteTopic', hidden),
      /PermissionDenied/,
      /User:alice.*salaries/,
    );
  }
  await expectRejection(
    fixture,
    () => call([], 'TopicService/ListTopics'),
    /Unauthenticated/,
    /authentication required/,
  );
  await expectRejection(
    fixture,
    () => call(basic('alice', canary()), 'TopicService/ListTopics'),
    /wrong user name or password/,
  );

  const resource = { resourceType: 'TOPIC', resourceName: 'salaries', patternType: 'LITERAL' };
  const acl = { ...resource, principal: 'User:alice', host: '*', operation: 'DESCRIBE', permissionType: 'ALLOW' };
  const admin = basic('admin', directory.admin['sasl.password']!);
  await expectRejection(
    fixture,
    () => call(alice[0]!, 'AclService/CreateAcl', { acl }),
    /PermissionDenied/,
    /CreateAcl/,
  );
  await call(admin, 'AclService/CreateAcl', { acl });
  expect(JSON.stringify(await call(admin, 'AclService/ListAcls')).includes('salaries'), 'the ACL is not listed');
  expect(
    (await call(alice[0]!, 'TopicService/GetTopic', hidden)).topic!.configs === undefined,
    'alice sees its configuration',
  );
  await call(admin, 'AclService/DeleteAcl', { acl });
  await call(admin, 'GroupService/ListGroups');

  const pem = readFileSync(ways.mTLS.pem);
  const list = (as: RequestOptions) =>
    https(fixture, `${node.at.HTTP}/milena.admin.v1.TopicService/ListTopics`, { body: '{}', ...as });
  for (const as of [{ auth: `alice:${password}` }, { key: pem, cert: pem }]) {
    const { topics }: AdminResponse<'TopicService/ListTopics'> = JSON.parse(await list(as));
    expect(topics?.length === 1, 'alice does not see her topic alone by HTTP');
  }
  expect((await list({})).includes('unauthenticated'), 'HTTP serves an unauthenticated client');
}

export async function betweenServices(fixture: SecurityFixture) {
  const { ways, directory, node } = fixture;
  const controller = caller(fixture, 'CONTROLLER');
  const broker = caller(fixture, 'INTERNAL');
  for (const pem of [ways.mTLS.pem, await directory.certificate('shim', '--role', 'zookeeper')]) {
    const calls: [typeof controller, string][] = [
      [controller, 'raft.v1.RaftService/Vote'],
      [controller, 'controller.v1.ControllerService/AlterAcls'],
      [broker, 'replica.v1.ReplicaService/Fetch'],
    ];
    for (const [call, method] of calls)
      await expectRejection(
        fixture,
        () => call(showing(pem), method),
        /PermissionDenied/,
        /the roles of its certificate/,
      );
  }
  const describe = ['quorum', 'describe', '--bootstrap-controller', node.at.CONTROLLER];
  await milenaJson(...describe, '--command-config', directory.file('operator.properties'));
  await expectRejection(
    fixture,
    () => run(grpcurl(), ['-plaintext', '-connect-timeout', '1', node.at.CONTROLLER, 'list']),
    /Failed/,
    /CONTROLLER/,
  );
}

const kazoo = `
import sys
from kazoo.client import KazooClient
from kazoo.security import CREATOR_ALL_ACL
_, hosts, ca, pem, digest = sys.argv
client = KazooClient(hosts, use_ssl=True, ca=ca, certfile=pem, keyfile=pem, auth_data=[("digest", digest)])
client.start()
client.create("/mine", b"of-alice", acl=CREATOR_ALL_ACL)
assert ("x509", "alice") in [tuple(each.id) for each in client.get_acls("/mine")[0]]
def show(path):
    print(path, client.get(path)[0])
    for child in client.get_children(path): show(f"{path}/{child}")
show("/config")
client.stop()`;

export async function zookeeper({ ways, node, directory, canary, seen }: SecurityFixture) {
  const { ca, pem } = ways.mTLS;
  const digest = `alice:${canary()}`;
  seen.znodes = (await run(python(), ['-c', kazoo, node.at.ZOOKEEPER, ca, pem, digest])).stdout;
  const keys = {
    'client.secure': true,
    clientCnxnSocket: 'org.apache.zookeeper.ClientCnxnSocketNetty',
    'ssl.keyStore.location': await directory.certificate('bob'),
    'ssl.trustStore.location': ca,
    'ssl.trustStore.type': 'PEM',
  };
  const options = Object.entries(keys).map((each) => `-Dzookeeper.${each.join('=')}`);
  const input = `addauth digest alice:${canary()}\nget /mine\naddauth digest ${digest}\nget /mine\nquit\n`;
  const { stdout, stderr } = await run('java', [...options, ...zookeeperMain(), '-server', node.at.ZOOKEEPER], {
    input,
    anyExit: true,
  });
  expect(stderr.includes('Insufficient permission') && stdout.includes('of-alice'), `zkCli: ${stdout}${stderr}`);
}
