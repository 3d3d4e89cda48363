import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { connectToBroker, type ClientSecurity, type KafkaClient } from '@milena/cli-runtime/kafka';
import { fetchSnapshotRpc } from '@milena/cluster-protocol';
import { STANDARD_AUTHORIZER } from '@milena/config';
import {
  apiVersions,
  createAcls,
  createTopics,
  describeAcls,
  describeCluster,
  describeQuorum,
  incrementalAlterConfigs,
  metadata,
  produce,
} from '@milena/kafka-protocol';
import { numberedAcl } from '@milena/metadata';
import { errorName, offset, timestampMs, type Endpoint } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { createGrpcConnector } from '@milena/rpc';
import { SecurityDirectory } from '../src/commands/security/security-directory';
import { CLUSTER_ID, CONTROLLER_ID, InProcessCluster } from './in-process-cluster';

jest.setTimeout(60_000);

const TIMEOUT_MS = 30_000;
const HEALTH = '/grpc.health.v1.Health/Check';
const REPLICA_RPC = '/milena.replica.v1.ReplicaService/OffsetForLeaderEpoch';

const path = mkdtempSync(join(tmpdir(), 'milena-certificates-'));
const dir = new SecurityDirectory(path);
const opened: { close(): void }[] = [];
let cluster: InProcessCluster;

const TLS_KEYS = {
  'listener.security.protocol.map': 'CONTROLLER:SSL',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.location': dir.path('node.pem'),
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': dir.path('ca.crt'),
  'ssl.principal.mapping.rules': 'RULE:^CN=([^,]*)$/$1/',
};
const ACL_KEYS = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': 'User:admin' };
const PLAIN_KEYS = {
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.jaas.config': 'PlainLoginModule required user_admin="secret";',
};
const sasl = { mechanism: 'PLAIN', username: 'admin', password: 'secret' } as const;

beforeAll(async () => {
  await dir.make();
  await dir.issue('node', { roles: ['broker', 'controller'], hosts: ['127.0.0.1'] });
  await dir.issue('admin', { roles: [] });
});
afterEach(async () => {
  for (const each of opened.splice(0)) each.close();
  await cluster.stop();
});
afterAll(() => rmSync(path, { recursive: true }));

/** TLS with the certificate of `name`, or with none. */
function tlsAs(name?: string, more: ConnectionOptions = {}): Required<Pick<ClientSecurity, 'tls'>> {
  const options = (): ConnectionOptions => {
    const pem = name === undefined ? undefined : readFileSync(dir.path(`${name}.pem`));
    return { host: '127.0.0.1', ca: readFileSync(dir.path('ca.crt')), ...(pem && { key: pem, cert: pem }), ...more };
  };
  return { tls: { options, hasCertificate: name !== undefined } };
}

function connectorFor({ tls }: ClientSecurity) {
  return createGrpcConnector({
    tls: tls && { ...tls, serverUri: undefined, onFailed() {} },
    tracer: undefined,
    meter: undefined,
  });
}

async function client(endpoint: Endpoint, security: ClientSecurity = {}): Promise<KafkaClient> {
  const connected = await connectToBroker(endpoint, TIMEOUT_MS, security);
  opened.push(connected);
  return connected;
}

/** `ok`, the gRPC status, or `closed` if the server sent neither. */
async function call(endpoint: Endpoint, method: string, security: ClientSecurity = {}): Promise<string> {
  const channel = connectorFor(security).connect(endpoint, 'spec');
  const outcome = await channel.unary(method, new Uint8Array(), { timeoutMs: TIMEOUT_MS });
  channel.close();
  if (outcome.ok) return 'ok';
  return outcome.error.status === 'PERMISSION_DENIED' ? outcome.error.status : 'closed';
}

async function createTopic(admin: KafkaClient, brokerIds: readonly number[]): Promise<string> {
  const assignments = [{ partitionIndex: 0, brokerIds }];
  const configs = [{ name: 'min.insync.replicas', value: `${brokerIds.length}` }];
  const topics = [{ name: 'events', numPartitions: -1, replicationFactor: -1, assignments, configs }];
  const created = await admin.request(createTopics, { topics, timeoutMs: TIMEOUT_MS }, { timeoutMs: TIMEOUT_MS });
  return errorName(created.topics[0]!.errorCode);
}

/** Starts three brokers, and produces with acks=all to a partition that needs all of them. Resolves to the leader. */
async function replicate(listener: string, keys: Record<string, string>, security: ClientSecurity): Promise<Endpoint> {
  await cluster.startController();
  const endpoints = await Promise.all([1, 2, 3].map((id) => cluster.startBroker(id, listener, keys)));
  const leader = await client(endpoints[0]!, security);
  expect(await createTopic(leader, [1, 2, 3])).toBe('NONE');
  const { brokers } = await leader.request(metadata, { topics: [] });
  expect(brokers).toMatchObject(endpoints);
  const records = encodeBatch({
    baseOffset: offset(0),
    partitionLeaderEpoch: -1,
    timestamp: timestampMs(Date.now()),
    records: [{ value: Buffer.alloc(500_000) }],
  });
  const topicData = [{ name: 'events', partitionData: [{ index: 0, records }] }];
  const request = { transactionalId: null, acks: -1, timeoutMs: TIMEOUT_MS, topicData };
  const { responses } = await leader.request(produce, request, { versionMax: 9, timeoutMs: TIMEOUT_MS });
  expect(responses[0]!.partitionResponses).toMatchObject([{ errorCode: 0, baseOffset: 0 }]);
  return endpoints[0]!;
}

async function rawSocket({ host, port }: Endpoint): Promise<Socket> {
  const socket = connect({ host, port, allowHalfOpen: true }).on('error', () => undefined);
  opened.push({ close: () => void socket.destroy() });
  await once(socket, 'connect');
  return socket;
}

describe('the only listener of a broker serves clients and replication', () => {
  it('with PLAINTEXT, which is the default inter-broker listener', async () => {
    cluster = new InProcessCluster({});
    const broker = await replicate('PLAINTEXT', {}, {});
    const request = apiVersions.encodeRequest({ apiVersion: 0, correlationId: 7, clientId: null }, {});
    const halfClosed = (await rawSocket(broker)).end(Buffer.concat([Buffer.from([0, 0, 0, request.length]), request]));
    const [response] = (await once(halfClosed, 'data')) as [Buffer];
    expect(response.readInt32BE(4)).toBe(7);
  });

  it('with SSL, where a certificate is a user for Kafka and needs a role for gRPC', async () => {
    cluster = new InProcessCluster({ ...TLS_KEYS, ...ACL_KEYS });
    const keys = { 'inter.broker.listener.name': 'SSL', 'ssl.client.auth': 'requested' };
    const broker = await replicate('SSL', keys, tlsAs('admin', { maxVersion: 'TLSv1.2' }));
    expect(await createTopic(await client(broker, tlsAs()), [1])).toBe('TOPIC_AUTHORIZATION_FAILED');
    expect(await createTopic(await client(broker, tlsAs('node')), [1])).toBe('TOPIC_AUTHORIZATION_FAILED');
    await expect(client(broker)).rejects.toThrow();
    expect(await call(broker, HEALTH, tlsAs('node'))).toBe('ok');
    expect(await call(broker, REPLICA_RPC, tlsAs('admin'))).toBe('PERMISSION_DENIED');
    for (const caller of [{}, tlsAs(), tlsAs('node', { maxVersion: 'TLSv1.2' })])
      expect(await call(broker, HEALTH, caller)).toBe('closed');
  });

  it('with SASL_SSL, where no certificate replaces SASL and gRPC needs a trusted one', async () => {
    cluster = new InProcessCluster({ ...TLS_KEYS, ...ACL_KEYS, ...PLAIN_KEYS });
    const broker = await replicate('SASL_SSL', { 'security.inter.broker.protocol': 'SASL_SSL' }, { ...tlsAs(), sasl });
    await expect(createTopic(await client(broker, tlsAs('admin')), [1])).rejects.toThrow('closed the connection');
    const otherCa = new SecurityDirectory(dir.path('other'));
    await otherCa.make();
    await otherCa.issue('node', { roles: ['broker'] });
    await client(broker, { ...tlsAs('other/node'), sasl });
    for (const caller of [{}, tlsAs(), tlsAs('other/node')]) expect(await call(broker, HEALTH, caller)).toBe('closed');
  });

  it('with SASL_PLAINTEXT, where brokers use TLS because the controller listener does', async () => {
    cluster = new InProcessCluster({ ...TLS_KEYS, ...ACL_KEYS, 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' });
    await cluster.startController();
    const keys = { 'security.inter.broker.protocol': 'SASL_PLAINTEXT' };
    const broker = await cluster.startBroker(1, 'SASL_PLAINTEXT', keys);
    const unknownUser = { sasl: { ...sasl, mechanism: 'SCRAM-SHA-512' } } as const;
    await expect(client(broker, unknownUser)).rejects.toThrow(/user admin/);
    await expect(createTopic(await client(broker), [1])).rejects.toThrow('closed the connection');
    await expect(client(broker, tlsAs('node'))).rejects.toThrow();
    expect(await call(broker, HEALTH, tlsAs('node'))).toBe('ok');
    expect(await call(broker, HEALTH)).toBe('closed');
  });
});

it('the controller listener denies a Raft fetch as a voter to a certificate without the controller role', async () => {
  cluster = new InProcessCluster(TLS_KEYS);
  await dir.issue('shim', { roles: ['zookeeper'] });
  const channel = connectorFor(tlsAs('shim')).connect(await cluster.startController(), 'spec');
  opened.push(channel);
  const errorAs = async (id: number): Promise<unknown> => {
    const piece = { epoch: 1_000, snapshotId: { offset: offset(1), epoch: 1 }, position: 0, maxBytes: 1 };
    const request = fetchSnapshotRpc.encodeRequest({
      type: 'fetchSnapshot',
      clusterId: CLUSTER_ID,
      replica: { id },
      ...piece,
    });
    const outcome = await channel.unary(fetchSnapshotRpc.method, request, { timeoutMs: TIMEOUT_MS });
    return outcome.ok ? fetchSnapshotRpc.decodeResponse(outcome.value).error : outcome.error;
  };
  expect(await errorAs(CONTROLLER_ID)).toBe('CLUSTER_AUTHORIZATION_FAILED');
  expect(await errorAs(7)).toBe('UNKNOWN_LEADER_EPOCH');
});

describe.each(['max.connections', 'max.connections.per.ip'])('%s on a shared listener', (limit) => {
  it('limits Kafka clients, and does not lock out brokers', async () => {
    cluster = new InProcessCluster({});
    await cluster.startController();
    const broker = await cluster.startBroker(1, 'PLAINTEXT', { [limit]: '1' });
    await client(broker);
    await expect(client(broker)).rejects.toThrow();
    expect(await call(broker, HEALTH)).toBe('ok');
  });

  it('lets brokers and operators into a controller that is flooded from their own address', async () => {
    cluster = new InProcessCluster({ [limit]: '3' });
    const controller = await cluster.startController();
    const firstBytes = ['', '\0', 'P', 'M'];
    const closed: Promise<unknown>[] = [];
    for (let index = 0; index < 120; index += 1) {
      const socket = (await rawSocket(controller)).resume();
      socket.write(firstBytes[index % firstBytes.length]!);
      closed.push(new Promise((resolve) => socket.once('end', resolve).once('close', resolve)));
    }
    await cluster.startBroker(1, 'PLAINTEXT');
    const controllers = { endpointType: 2, includeClusterAuthorizedOperations: false };
    for (const operator of [await client(controller), await client(controller), await client(controller)])
      expect(await operator.request(describeCluster, controllers)).toMatchObject({ errorCode: 0 });
    await Promise.all(closed.slice(0, firstBytes.length));
  });
});

describe('the controller listener serves admin clients (KIP-919)', () => {
  const controllers = { endpointType: 2, includeClusterAuthorizedOperations: false };
  const metadataLog = { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] };

  /** Resolves when a broker has registered, so the controller is active. */
  async function activeController(keys: Record<string, string>, listener: string): Promise<Endpoint> {
    cluster = new InProcessCluster(keys);
    const controller = await cluster.startController();
    await cluster.startBroker(1, listener, { 'inter.broker.listener.name': listener });
    return controller;
  }

  it('describes the controllers and the quorum, changes any broker, and offers no API of a broker', async () => {
    const controller = await activeController({}, 'PLAINTEXT');
    const admin = await client(controller);
    expect(await admin.request(describeCluster, controllers)).toMatchObject({
      errorCode: 0,
      endpointType: 2,
      clusterId: CLUSTER_ID,
      controllerId: CONTROLLER_ID,
      brokers: [{ brokerId: CONTROLLER_ID, ...controller }],
    });
    const mismatched = await admin.request(describeCluster, { ...controllers, endpointType: 1 });
    expect(errorName(mismatched.errorCode)).toBe('MISMATCHED_ENDPOINT_TYPE');
    const quorum = await admin.request(describeQuorum, metadataLog);
    expect(quorum.topics[0]!.partitions).toMatchObject([{ errorCode: 0, leaderId: CONTROLLER_ID }]);
    const configs = [{ name: 'max.connections', configOperation: 0, value: '77' }];
    const resources = [{ resourceType: 4, resourceName: '1', configs }];
    const altered = await admin.request(incrementalAlterConfigs, { resources, validateOnly: false });
    expect(altered.responses).toMatchObject([{ errorCode: 0 }]);
    await expect(admin.request(metadata, { topics: [] })).rejects.toThrow('supports no version of Metadata');
  });

  it('cordons all log directories of a broker, but no path, which only the broker can check', async () => {
    const admin = await client(await activeController({}, 'PLAINTEXT'));
    const cordon = async (value: string): Promise<string> => {
      const configs = [{ name: 'cordoned.log.dirs', configOperation: 0, value }];
      const resources = [{ resourceType: 4, resourceName: '1', configs }];
      const { responses } = await admin.request(incrementalAlterConfigs, { resources, validateOnly: false });
      return errorName(responses[0]!.errorCode);
    };
    expect([await cordon('/var/lib/milena'), await cordon('*'), await cordon('')]).toEqual([
      'INVALID_CONFIG',
      'NONE',
      'NONE',
    ]);
  });

  it('applies a connection limit that is set for the controller, and not the default of the brokers', async () => {
    const controller = await activeController({}, 'PLAINTEXT');
    const admin = await client(controller);
    const limit = async (resourceName: string, value: string): Promise<void> => {
      const configs = [{ name: 'max.connections', configOperation: 0, value }];
      const resources = [{ resourceType: 4, resourceName, configs }];
      const altered = await admin.request(incrementalAlterConfigs, { resources, validateOnly: false });
      expect(altered.responses).toMatchObject([{ errorCode: 0 }]);
    };
    await limit('', '1');
    await client(controller);
    await limit(`${CONTROLLER_ID}`, '2');
    await expect(client(controller)).rejects.toThrow();
    await limit(`${CONTROLLER_ID}`, '10');
    await client(controller);
  });

  it('requires the operator role if the controller has no authorizer', async () => {
    const controller = await activeController(TLS_KEYS, 'SSL');
    await expect(client(controller, tlsAs('admin'))).rejects.toThrow();
    const operator = await client(controller, tlsAs('operator'));
    expect(await operator.request(describeCluster, controllers)).toMatchObject({ errorCode: 0 });
  });

  it('requires a certificate whatever ssl.client.auth says, and authorizes its user with ACLs', async () => {
    const keys = { ...TLS_KEYS, ...ACL_KEYS, 'listener.name.controller.ssl.client.auth': 'none' };
    const controller = await activeController(keys, 'SSL');
    for (const withoutCertificate of [{}, tlsAs()])
      await expect(client(controller, withoutCertificate)).rejects.toThrow();
    const admin = await client(controller, tlsAs('admin'));
    const operator = await client(controller, tlsAs('operator'));
    const outcomes = async (): Promise<string[]> => [
      errorName((await operator.request(describeQuorum, metadataLog)).errorCode),
      errorName((await operator.request(describeCluster, controllers)).errorCode),
    ];
    expect(await outcomes()).toEqual(['CLUSTER_AUTHORIZATION_FAILED', 'CLUSTER_AUTHORIZATION_FAILED']);
    const acl = numberedAcl({
      resourceType: 'CLUSTER',
      resourceName: 'kafka-cluster',
      patternType: 'LITERAL',
      principal: 'User:operator',
      host: '*',
      operation: 'DESCRIBE',
      permissionType: 'ALLOW',
    });
    const denied = await operator.request(createAcls, { creations: [acl] });
    expect(errorName(denied.results[0]!.errorCode)).toBe('CLUSTER_AUTHORIZATION_FAILED');
    expect((await admin.request(createAcls, { creations: [acl] })).results).toMatchObject([{ errorCode: 0 }]);
    expect((await operator.request(describeAcls, acl)).resources).toHaveLength(1);
    expect(await outcomes()).toEqual(['NONE', 'CLUSTER_AUTHORIZATION_FAILED']);
  });
});
