import { deepStrictEqual, match, rejects } from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import type { Note } from '../harness/case-context.ts';
import { runMilena } from '../harness/cluster.ts';
import { grpcurl } from '../harness/prerequisites.ts';
import { expect, run as runCommand, until, withDetails } from '../harness/process.ts';
import { writeProperties } from '../harness/properties.ts';
import { expectRejection } from '../harness/secured/expect-rejection.ts';
import { startIssuer } from '../harness/secured/issuer.ts';
import { startSecuredNode, type SecuredNode } from '../harness/secured/secured-node.ts';
import { makeSecurityDirectory, type SecurityDirectory } from '../harness/secured/security-directory.ts';

/** The credentials of a REST request: `headers`, or a client certificate. */
interface Caller {
  headers?: { authorization?: string };
  key?: Buffer;
  cert?: Buffer;
}

interface Fixture {
  directory: SecurityDirectory;
  issuer: Awaited<ReturnType<typeof startIssuer>>;
  node: SecuredNode;
  ca: Buffer;
  audit: () => string;
  admin: { headers: { authorization: string } };
  alice: { headers: { authorization: string } };
  alicePem: string;
}

export const title =
  'the registry of milena init authenticates users, authorizes them by subject, may use only its topic, and survives hostile HTTP';
export const needs = ['grpcurl'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const basic = (user: string, password: string) => ({ authorization: `Basic ${btoa(`${user}:${password}`)}` });
const showing = (pem: string) => ['-cert', pem, '-key', pem];

/** Sends a REST request. `as` has `headers`, or a client certificate's `key` and `cert`. */
function rest<Body>({ node, ca }: Fixture, as: Caller, method: string, path: string, body?: object) {
  const headers = { ...as.headers, ...(body && { 'content-type': 'application/json' }) };
  return new Promise<{ status: number | undefined; body: Body }>((resolve, reject) => {
    const onResponse = (response: IncomingMessage) =>
      void text(response)
        .then((received): Body => JSON.parse(received))
        .then((parsed) => resolve({ status: response.statusCode, body: parsed }), reject);
    request(`https://${node.at.SCHEMAS}${path}`, { ...as, ca, method, headers, agent: false }, onResponse)
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });
}

/** Like `rest`, but rejects with the status and the body unless the status is 200. */
async function call<Body>(fixture: Fixture, as: Caller, method: string, path: string, body?: object) {
  const response = await rest<Body>(fixture, as, method, path, body);
  if (response.status !== 200) throw new Error(`${response.status} ${JSON.stringify(response.body)}`);
  return response.body;
}

const register = (fixture: Fixture, as: Caller, subject: string, type: unknown) =>
  call<{ id: number }>(fixture, as, 'POST', `/subjects/${subject}/versions`, { schema: JSON.stringify(type) });

async function grpc({ node, directory }: Fixture, as: readonly string[], method: string, body = {}) {
  const args = ['-cacert', directory.file('ca.crt'), ...as, '-d', JSON.stringify(body), node.at.REGISTRY];
  return (await runCommand(grpcurl(), [...args, `milena.${method}`])).stdout;
}

/** Runs a command through the gateway, with a client properties file of the security directory. */
async function cli({ node, directory }: Fixture, words: string, user = 'admin') {
  const options = ['--admin-server', node.at.GRPC, '--command-config', directory.file(`${user}.properties`)];
  return (await runMilena([...words.split(' '), ...options])).stdout;
}

async function authentication(fixture: Fixture) {
  const { admin, alice, issuer, alicePem } = fixture;
  await register(fixture, admin, 'salaries-value', 'long');
  await register(fixture, alice, 'orders-value', 'string');
  const pem = readFileSync(alicePem);
  const bearer = { headers: { authorization: `Bearer ${await issuer.token('alice')}` } };
  for (const as of [alice, bearer, { key: pem, cert: pem }])
    deepStrictEqual(await call(fixture, as, 'GET', '/subjects'), ['orders-value']);
  const expired = { authorization: `Bearer ${await issuer.token('alice', { exp: 1 })}` };
  const failures = { required: {}, 'wrong user name or password': basic('alice', 'guess'), expired };
  for (const [reason, headers] of Object.entries(failures)) {
    const list = () => call(fixture, { headers }, 'GET', '/subjects');
    await expectRejection(fixture, list, new RegExp(`401 .*${reason}`), /login failed/);
  }
}

async function subjectAcls(fixture: Fixture) {
  const { alice, node } = fixture;
  const denials: [attempt: () => Promise<unknown>, audited: RegExp][] = [
    [() => register(fixture, alice, 'salaries-value', 'int'), /WRITE.*salaries-value/],
    [() => call(fixture, alice, 'GET', '/subjects/salaries-value/versions/1'), /READ.*salaries-value/],
    [() => call(fixture, alice, 'DELETE', '/subjects/orders-value'), /DELETE.*orders-value/],
    [() => call(fixture, alice, 'PUT', '/config', { compatibility: 'NONE' }), /ALTER_CONFIGS.*CLUSTER/],
  ];
  for (const [attempt, audited] of denials) await expectRejection(fixture, attempt, /403 .*40301/, audited);
  deepStrictEqual((await rest(fixture, alice, 'GET', '/schemas/ids/1')).status, 404);
  match(fixture.audit(), /"change".*User:alice.*RegisterSchema.*orders-value/);
  match(await cli(fixture, 'acl why alice READ,DELETE subject orders-value'), /READ +allowed.*\nDELETE +denied/);
  match(await cli(fixture, 'acl list --subjects'), /allow User:alice WRITE subject orders-\*/);
  expect(!(await node.admin('acl list')).includes('subject'), "Kafka's DescribeAcls shows the ACL of a subject");
  // The gateway acts on behalf of its caller.
  const listed = await cli(fixture, 'schema list', 'alice');
  expect(listed.includes('orders-value') && !listed.includes('salaries'), `alice sees ${listed}`);
}

async function grpcListener(fixture: Fixture) {
  const { alice, alicePem, directory } = fixture;
  const withPassword = ['-H', `authorization: ${alice.headers.authorization}`];
  const forward = (as: readonly string[]) => () =>
    grpc(fixture, as, 'registry.v1.RegistryService/Forward', { principal: 'User:admin' });
  for (const as of [withPassword, showing(alicePem)]) {
    const listed = await grpc(fixture, as, 'admin.v1.SchemaService/ListSubjects');
    expect(listed.includes('orders-value') && !listed.includes('salaries'), `alice sees ${listed}`);
  }
  await expectRejection(fixture, () => grpc(fixture, [], 'admin.v1.SchemaService/ListSubjects'), /authentication req/);
  const brokerPem = await directory.certificate('other-broker', '--role', 'broker');
  for (const as of [withPassword, showing(alicePem), showing(brokerPem)])
    await expectRejection(fixture, forward(as), /PermissionDenied/, /Forward.*the roles of its certificate/);
}

/** A stolen certificate of a registry gives access to `_schemas` alone, although all users may read all topics. */
async function ownIdentity(fixture: Fixture) {
  const { node, directory } = fixture;
  await node.admin('topic create orders');
  await node.admin('acl allow * READ topic *');
  await node.admin('acl deny * ALL topic _schemas');
  await rejects(node.admin('topic delete _schemas'), /issue their ids again/);
  const keystore = await directory.certificate('stolen', '--role', 'registry');
  const config = directory.file('stolen.properties');
  writeProperties(config, { ...directory.stores, 'security.protocol': 'SSL', 'ssl.keystore.location': keystore });
  const consume = (topic: string) =>
    runMilena(['consume', topic, '-e', '-b', node.at.INTERNAL, '--command-config', config]);
  match((await consume('_schemas')).stdout, /salaries-value/);
  await expectRejection(fixture, () => consume('orders'), /TOPIC_AUTHORIZATION_FAILED/, /Service:schema-registry/);
  await register(fixture, fixture.alice, 'orders-key', 'int');
}

/** Sends raw bytes, and resolves to the status of the response; 0 if the connection was closed without one. */
function rawStatus({ node, ca }: Fixture, bytes: string) {
  const [host, port] = node.at.SCHEMAS.split(':');
  return new Promise<number>((resolve) => {
    const socket = connect({ host: host!, port: Number(port), ca }, () => socket.write(bytes));
    socket.once('data', (chunk: Buffer) => (resolve(Number(chunk.toString().split(' ')[1])), socket.destroy()));
    socket.on('error', () => {}).once('close', () => resolve(0));
  });
}

async function hostileInput(fixture: Fixture) {
  const { admin } = fixture;
  const head = (line: string, more = '') =>
    `${line}\r\nhost: a\r\nauthorization: ${admin.headers.authorization}\r\n${more}\r\n`;
  const post = (body: string) =>
    head('POST /subjects/a/versions HTTP/1.1', `content-length: ${body.length}\r\n`) + body;
  const requests: [string, number][] = [
    ['\0\x01garbage\r\n\r\n', 400],
    ['GET /subjects HTTP/1.1\r\n\r\n', 400],
    [head('GET /subjects/%E0%A4%A/versions HTTP/1.1'), 400],
    [head('GET /subjects/__proto__/versions HTTP/1.1'), 404],
    [head('GET /schemas/ids/9223372036854775807 HTTP/1.1'), 404],
    [head('OPTIONS * HTTP/1.1'), 404],
    [head('GET /subjects HTTP/1.1', `x: ${'x'.repeat(20_000)}\r\n`), 431],
    [head('GET /subjects HTTP/1.1', 'origin: https://evil.example\r\n'), 403],
    [head('POST /subjects/a HTTP/1.1', 'content-length: 9007199254740993\r\n'), 413],
    [head('POST /subjects/a HTTP/1.1', 'content-length: -1\r\n'), 400],
    [`${head('POST /subjects/a HTTP/1.1', 'transfer-encoding: chunked\r\n')}zz\r\n`, 400],
    [post('{"schema":'), 400],
    [post('['.repeat(1_000_000)), 400],
    [post(JSON.stringify({ schema: '['.repeat(500_000) + ']'.repeat(500_000) })), 422],
  ];
  for (const [bytes, expected] of requests) {
    const status = await rawStatus(fixture, bytes);
    expect(status === expected, `${JSON.stringify(bytes.slice(0, 60))} got ${status}, not ${expected}`);
  }
  const large = { type: 'record', name: 'Large', doc: 'x'.repeat(500_000), fields: [] };
  const { id } = await register(fixture, admin, 'large-value', large);
  deepStrictEqual(
    JSON.parse((await call<{ schema: string }>(fixture, admin, 'GET', `/schemas/ids/${id}`)).schema),
    large,
  );
}

/** The registry caches verified passwords, and the access rules. Neither may outlive a change. */
async function revocation(fixture: Fixture) {
  const { alice, node } = fixture;
  const becomes = (status: number) =>
    until(
      `status ${status}`,
      10_000,
      async () => (await rest(fixture, alice, 'GET', '/schemas/ids/2')).status === status,
    );
  await becomes(200);
  await cli(fixture, 'acl remove alice READ subject orders-*');
  await becomes(404);
  await node.admin('user delete alice');
  await becomes(401);
}

export async function run(note: Note) {
  const directory = await makeSecurityDirectory();
  const issuer = await startIssuer();
  let node;
  try {
    const set = { ...issuer.keys, 'sasl.enabled.mechanisms': 'SCRAM-SHA-512,OAUTHBEARER' };
    node = await startSecuredNode(directory, { set, registry: true });
    const password = randomUUID();
    const fixture = {
      directory,
      issuer,
      node,
      ca: readFileSync(directory.file('ca.crt')),
      audit: () => readFileSync(directory.file('node-1.audit'), 'utf8'),
      admin: { headers: basic('admin', directory.admin['sasl.password']!) },
      alice: { headers: basic('alice', password) },
      alicePem: await directory.certificate('alice'),
    };
    const ofAlice = { ...directory.stores, 'security.protocol': 'SSL', 'ssl.keystore.location': fixture.alicePem };
    writeProperties(directory.file('alice.properties'), ofAlice);
    await node.admin('user set alice --password-stdin', { input: password });
    await cli(fixture, 'acl allow alice READ,WRITE subject orders-*');
    for (const step of [authentication, subjectAcls, grpcListener, ownIdentity, hostileInput, revocation]) {
      await step(fixture);
      note(`${step.name}: as expected`);
    }
  } catch (error) {
    throw withDetails(error, node?.log.slice(-3_000) ?? '');
  } finally {
    await node?.stop();
    issuer.stop();
    directory.remove();
  }
}
