// The most expensive known request of each admin RPC, of health and reflection, and of the RPCs between nodes.
import { once } from 'node:events';
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import { gzipSync } from 'node:zlib';
import {
  createFileRegistry,
  fromBinary,
  fromJson,
  toBinary,
  type DescMethod,
  type JsonObject,
  type JsonValue,
} from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import type { ProcessRole } from '@milena/model';
import { loadSource } from '../../../generate/load-source.ts';
import { adminPackage, runGrpcurl } from '../clients/admin-callers.ts';
import type { Cluster } from '../cluster.ts';
import { expect, until } from '../process.ts';
import type { ExpensiveAdminRequest, ExpensiveRequest } from './expensive-request.ts';
import { mirrorRequests } from './mirror-requests.ts';
import { schemaRequests } from './schema-requests.ts';
import { times } from './times.ts';

const KIB = 1024;
/** Slightly less than the gateway's limit. */
const adminBytes = 127 * KIB;
const partitionCount = 10_000;
/** For the exceptions of docs/reference/request-costs.md: a request that takes about 100 ms, and one that opens or deletes many logs. */
const largeRequest = { allowedMs: 250 };
const manyLogs = { allowedMs: 250, tries: 1 };
const OK = 0;
const INVALID_ARGUMENT = 3;
const NOT_FOUND = 5;
const FAILED_PRECONDITION = 9;
const ABORTED = 10;
/** For a request that the state of the cluster rules out. Other cases check the exact code. */
const REJECTED = [INVALID_ARGUMENT, NOT_FOUND, FAILED_PRECONDITION, ABORTED];

/** Sends one message on a new connection and returns the gRPC status code and message. */
function call(address: string, path: string, message: Uint8Array, { isCompressed = false } = {}) {
  const prefix = Buffer.from([isCompressed ? 1 : 0, 0, 0, 0, 0]);
  prefix.writeUInt32BE(message.length, 1);
  const session = connect(`http://${address}`);
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' };
  return new Promise<{ code: number; message: string }>((resolve, reject) => {
    const stream = session.request({ ...headers, ...(isCompressed && { 'grpc-encoding': 'gzip' }) });
    const onHeaders = (received: IncomingHttpHeaders) => {
      if (received['grpc-status'] === undefined) return;
      resolve({
        code: Number(received['grpc-status']),
        message: decodeURIComponent(`${received['grpc-message'] ?? ''}`),
      });
    };
    session.on('error', reject);
    stream.on('response', onHeaders).on('trailers', onHeaders).on('error', reject);
    stream.on('close', () => reject(new Error(`${path} ended without a status`)));
    // A Watch method sends no status for as long as it watches.
    stream.on('data', () => /\/Watch\w*$/.test(path) && resolve({ code: 0, message: '' }));
    stream.end(Buffer.concat([prefix, message]));
  }).finally(() => session.destroy());
}

/** Empty elements of one field, two bytes each: the most objects that a decoder can be made to allocate. */
const emptyElements = (fieldNumber: number, bytes: number) =>
  Buffer.alloc(bytes, Buffer.from([(fieldNumber << 3) | 2, 0]));
const UNKNOWN_FIELD = 15;

/** Sends FindCoordinator v0 for the group `g`, which makes the broker create `__consumer_offsets`. Returns whether it exists. */
async function findCoordinator(bootstrap: string) {
  const [host, port] = bootstrap.split(':');
  const socket = connectTcp({ host: host!, port: Number(port) });
  socket.write(Buffer.from('0000000d000a000000000001ffff000167', 'hex'));
  const [response]: Buffer[] = await once(socket, 'data').finally(() => socket.destroy());
  return response!.readInt16BE(8) === 0;
}

/** Returns the methods of the admin API, by `Service/Method`. */
export async function adminMethods() {
  const { DESCRIPTOR_SET }: { DESCRIPTOR_SET: string } = await loadSource('libs/format/proto/src/descriptor-set.js');
  const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTOR_SET, 'base64')));
  const services = [...registry].filter(({ typeName }) => typeName.startsWith(`${adminPackage}.`));
  const methods = services.flatMap((service) => (service.kind === 'service' ? service.methods : []));
  return new Map(methods.map((method) => [`${method.parent.name}/${method.name}`, method]));
}

/** The requests of MetadataService and ZnodeService, while the topic of 10,000 partitions exists. */
function metadataRequests(admin: ExpensiveAdminRequest) {
  const page = 'page of 1,000';
  const pageSize = 1_000;
  return [
    admin('MetadataService/ListMetadataRecords', `${page}, newest first`, { pageSize, newestFirst: true }),
    admin('MetadataService/WatchMetadataRecords', 'from offset 0', { startOffset: '0' }),
    admin('MetadataService/GetExplanation', 'topic of 10,000 partitions', { resource: 'topics/large' }),
    admin('MetadataService/ListMetadataState', page, { pageSize }, largeRequest),
    admin('ZnodeService/GetZnode', 'the root', { path: '/' }),
    ...['ListZnodes', 'ListSessions', 'ListWatches'].map((name) => admin(`ZnodeService/${name}`, page, { pageSize })),
  ];
}

/** The requests of RecordService that encode or decode. They need the 10,000 records of seven bytes in `small`. */
function serdeRequests(admin: ExpensiveAdminRequest) {
  const parent = 'topics/small';
  const name = 'n'.repeat(5_000);
  const avro = (type: JsonValue) => ({ schemaFiles: [{ path: 'a.avsc', text: JSON.stringify(type) }] });
  // Every payload of seven bytes decodes to 5 kB of JSON.
  const fields = [{ name, type: { type: 'fixed', name: 'Seven', size: 7 } }];
  const valueSerde = avro({ type: 'record', name: 'Wide', fields });
  const withId = (id: number) => Buffer.from([0, 0, 0, id >> 8, id & 0xff, 0, 8, 1, 8]).toString('base64');
  const produceRequest = (request: string, json: JsonObject) =>
    admin('RecordService/ProduceRecords', request, { parent, ...json }, largeRequest);
  const search = (request: string, json: JsonObject) =>
    admin('RecordService/SearchRecords', request, { parent, filter: { text: 'absent' }, maxDuration: '1s', ...json });
  return [
    search('records that decode to 5 kB each', { valueSerde }),
    produceRequest('10,000 records, encoded with Avro', {
      valueSerde: avro('long'),
      records: times(10_000, () => ({ value: '1234567' })),
    }),
    produceRequest('9,000 unknown schema ids', {
      records: times(9_000, (index) => ({ valueBytes: withId(1_000 + index) })),
    }),
    search('9,000 unknown schema ids', { start: { newest: 9_000 } }),
  ];
}

/** The requests of UserService, QuotaService and TransactionService, while the topic of 10,000 partitions exists. */
function clientRequests(admin: ExpensiveAdminRequest) {
  const page = 'page of 1,000';
  const pageSize = 1_000;
  const name = 'users/alice';
  const entity = { user: 'x'.repeat(200), clientId: 'x'.repeat(200) };
  const partition = 'topics/small/partitions/0';
  const access = { principal: 'User:alice', operation: 'READ', resourceType: 'TOPIC', resourceName: 'large' };
  const producerIds = times(10_000, (index) => `${index}`);
  const abort = { name: partition, transactionStartOffset: '0' };
  return [
    admin('UserService/SetUserPassword', 'both mechanisms', { name, password: 'x'.repeat(200) }),
    admin('UserService/ListUsers', page, { pageSize }),
    admin('UserService/GetUser', 'both mechanisms', { name }),
    admin('UserService/DeleteUser', 'validation only', { name, validateOnly: true }),
    admin('UserService/GetCaller', page, { pageSize }),
    admin('UserService/ExplainAccess', 'one topic', access),
    admin('QuotaService/SetQuota', 'user and client id', { entity, limits: { producer_byte_rate: 1_000_000 } }),
    admin('QuotaService/ListQuotas', page, { pageSize }),
    admin('QuotaService/DeleteQuota', 'validation only', { entity, validateOnly: true }),
    admin('TransactionService/ListTransactions', '10,000 producer ids', { pageSize, producerIds }),
    admin('TransactionService/GetTransaction', 'unknown id', { name: 'transactions/x' }, { code: NOT_FOUND }),
    admin('TransactionService/ListProducers', page, { parent: partition, pageSize }),
    admin('TransactionService/FindHangingTransactions', '10,000 partitions', {
      parent: 'topics/-',
      minIdleDuration: '0s',
    }),
    admin('TransactionService/AbortHangingTransaction', 'no open transaction', abort, { code: REJECTED }),
  ];
}

/** The requests about nodes and their configs, while the topic of 10,000 partitions exists. */
function nodeRequests(admin: ExpensiveAdminRequest, brokerId: number) {
  const page = 'page of 1,000';
  const pageSize = 1_000;
  const name = `nodes/${brokerId}`;
  const broker = `brokers/${brokerId}`;
  const unknownKeys = { delete: times(10_000, (index) => `k${index}`), validateOnly: true };
  const keys = '10,000 unknown keys';
  return [
    admin('NodeService/ListNodes', page, { pageSize }),
    admin('NodeService/GetNode', 'a broker', { name }),
    admin('NodeService/GetNodeDiagnostics', 'broker with 10,000 partitions', { name }),
    admin('NodeService/SetLogLevel', 'a broker', { name, logLevel: 'info' }),
    admin('BrokerService/ListBrokerConfigs', page, { parent: broker, pageSize }),
    admin(
      'BrokerService/UpdateBrokerConfigs',
      keys,
      { name: broker, ...unknownKeys },
      { code: [OK, INVALID_ARGUMENT] },
    ),
    admin('BrokerService/ListLogDirectories', '10,000 partitions', { parent: 'brokers/-', pageSize }),
    admin('BrokerService/ListStrayDirectories', 'no stray directories', { parent: 'brokers/-', pageSize }),
    admin(
      'BrokerService/DeleteStrayDirectories',
      '10,000 names',
      { parent: 'brokers/1', directories: Array.from({ length: 10_000 }, (_, index) => `${index}-stray`) },
      { code: [INVALID_ARGUMENT] },
    ),
    admin('GroupService/ListGroupConfigs', page, { parent: 'groups/large', pageSize }),
    admin(
      'GroupService/UpdateGroupConfigs',
      keys,
      { name: 'groups/large', ...unknownKeys },
      { code: [OK, INVALID_ARGUMENT] },
    ),
    admin('ClusterService/WatchClusterHealth', '10,000 partitions', {}),
  ];
}

/** The requests that move replicas and leaders. The cluster has one broker, so they read every partition and move none. */
function balancingRequests(admin: ExpensiveAdminRequest, brokerId: number) {
  const all = '10,000 partitions';
  const name = `brokers/${brokerId}`;
  const plan = 'balancePlans/12-5f3a9c01';
  const rejected = { code: REJECTED };
  return [
    admin('BalanceService/PlanBalance', all, {}),
    admin('BalanceService/ListPlannedMoves', 'unknown plan', { parent: plan, pageSize: 1_000 }, rejected),
    admin('BalanceService/ExecuteBalance', 'unknown plan', { name: plan }, rejected),
    admin('BalanceService/GetBalance', 'no balance', {}, { code: [OK, NOT_FOUND] }),
    admin('BalanceService/CancelBalance', 'no balance', {}, rejected),
    admin('TopicService/SetReplicationFactor', all, { name: 'topics/large', replicationFactor: 1 }),
    admin('BrokerService/StartBrokerMaintenance', all, { name }),
    admin('BrokerService/EndBrokerMaintenance', all, { name }),
    admin('BrokerService/DecommissionBroker', 'the only broker', { name }, rejected),
    admin('BrokerService/RecommissionBroker', all, { name }),
  ];
}

/** The cluster, and the ways to send to it, that the groups of requests share. */
interface Target {
  cluster: Cluster;
  /** The address of a listener of the first process with this role. */
  listener: (role: ProcessRole, name: string) => string;
  gateway: string;
  brokerId: number;
  admin: ExpensiveAdminRequest;
  sendAdmin: (api: string, json: JsonObject) => Promise<void>;
}

/** Health checks, reflection, and the messages that are the most expensive to decode. */
function unauthenticatedRequests({ listener, gateway }: Target): ExpensiveRequest[] {
  const name = 'topics/large';
  const bomb = gzipSync(emptyElements(UNKNOWN_FIELD, 4_000 * KIB));
  const gatewayBomb = gzipSync(emptyElements(UNKNOWN_FIELD, adminBytes));
  const unauthenticated = (api: string, path: string) => ({
    api,
    request: 'gzip of 2 million unknown fields, to every service',
    async send() {
      await call(gateway, path, gatewayBomb, { isCompressed: true });
      for (const address of [
        listener('controller', 'CONTROLLER'),
        listener('zookeeper', 'GRPC'),
        listener('broker', 'INTERNAL'),
      ])
        await call(address, path, bomb, { isCompressed: true });
    },
  });
  return [
    unauthenticated('Health/Check', '/grpc.health.v1.Health/Check'),
    unauthenticated('Health/List', '/grpc.health.v1.Health/List'),
    unauthenticated('Health/Watch', '/grpc.health.v1.Health/Watch'),
    unauthenticated('ServerReflection', '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo'),
    ...[adminBytes, 1_000 * KIB].flatMap((bytes) => [
      {
        api: 'any admin RPC',
        request: `${bytes / KIB} KiB of empty elements, gRPC`,
        send: () => call(gateway, `/${adminPackage}.TopicService/ReassignPartitions`, emptyElements(2, bytes)),
        ...(bytes === adminBytes && largeRequest),
      },
      {
        api: 'any admin RPC',
        request: `${bytes / KIB} KiB of empty elements, JSON`,
        send: () =>
          fetch(`http://${listener('gateway', 'HTTP')}/${adminPackage}.TopicService/ReassignPartitions`, {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: JSON.stringify({ name, placements: times(bytes / 3, () => ({})) }),
          }).then((response) => response.text()),
        ...(bytes === adminBytes && largeRequest),
      },
    ]),
  ];
}

/** The requests that create and configure the topics `small` and `large`, which later requests need. */
function topicCreationRequests({ cluster, brokerId, admin, sendAdmin }: Target): ExpensiveRequest[] {
  const name = 'topics/large';
  const pageSize = 1_000;
  const assignments = times(partitionCount, () => ({ replicaIds: [brokerId] }));
  const replicas = (brokerIdOfAll: number) => times(12_000, (index) => `${index}:${brokerIdOfAll}`).join(',');
  const throttled = (operation: string, value: string) => ({
    name: 'topics/small',
    alterations: [{ key: 'leader.replication.throttled.replicas', operation, value }],
  });
  const all = '10,000 partitions';
  const page = 'page of 1,000';
  return [
    admin(
      'TopicService/UpdateTopicConfigs',
      'SUBTRACT of 12,000 list items',
      throttled('OPERATION_SUBTRACT', replicas(2)),
      {
        async prepare(attempt) {
          if (attempt > 0) return;
          await until('a group coordinator', 30_000, () => findCoordinator(cluster.bootstrap));
          await sendAdmin('TopicService/CreateTopic', { topic: { name: 'topics/small' } });
          await sendAdmin('TopicService/UpdateTopicConfigs', throttled('OPERATION_SET', replicas(1)));
        },
      },
    ),
    admin('TopicService/GetTopicConfig', 'value of 85 kB', {
      name: 'topics/small/configs/leader.replication.throttled.replicas',
    }),
    admin('TopicService/ListTopicConfigs', page, { parent: 'topics/small', pageSize }),
    admin('TopicService/AddPartitions', `${all}, validation only`, {
      name: 'topics/small',
      partitionCount,
      validateOnly: true,
    }),
    admin('TopicService/CreateTopic', all, { topic: { name }, assignments }, manyLogs),
  ];
}

/** The requests that write and read records. */
function recordRequests({ gateway, admin }: Target): ExpensiveRequest[] {
  const name = 'topics/large';
  const pageSize = 1_000;
  const all = '10,000 partitions';
  const page = 'page of 1,000';
  return [
    admin(
      'RecordService/ProduceRecords',
      '10,000 records',
      {
        parent: 'topics/small',
        records: times(10_000, () => ({ value: 'abababa' })),
      },
      largeRequest,
    ),
    admin('RecordService/ListRecords', page, { parent: 'topics/small', pageSize }),
    admin('RecordService/ListRecords', `${page}, newest first`, {
      parent: 'topics/small',
      pageSize,
      newestFirst: true,
    }),
    admin(
      'RecordService/SearchRecords',
      'large regular expression',
      {
        parent: 'topics/small',
        filter: { text: '(?:[ab]?){900}c', regex: true },
        maxDuration: '1s',
      },
      largeRequest,
    ),
    {
      api: 'RecordService/TailRecords',
      request: 'all records of a topic',
      send() {
        const request = JSON.stringify({ parent: 'topics/small', start: { offset: 0 } });
        return runGrpcurl('-max-time', '1', '-d', request, gateway, `${adminPackage}.RecordService/TailRecords`);
      },
      ...largeRequest,
    },
    ...serdeRequests(admin),
    {
      api: 'TopicService/VerifyTopic',
      request: 'all records of a topic',
      send() {
        const request = JSON.stringify({ name: 'topics/small' });
        return runGrpcurl('-max-time', '5', '-d', request, gateway, `${adminPackage}.TopicService/VerifyTopic`);
      },
      ...largeRequest,
    },
    admin(
      'RecordService/DeleteRecords',
      `${all}, validation only`,
      { parent: name, all: true, validateOnly: true },
      largeRequest,
    ),
  ];
}

/** The requests about the 10,000 partitions of the topic `large`. */
function partitionRequests({ brokerId, admin }: Target): ExpensiveRequest[] {
  const name = 'topics/large';
  const pageSize = 1_000;
  const partitionIndexes = times(partitionCount, (index) => index);
  const placements = times(partitionCount, (index) => ({ partitionIndex: index, replicaIds: [brokerId] }));
  const all = '10,000 partitions';
  const page = 'page of 1,000';
  return [
    admin('TopicService/DiscardCorruptRecords', 'no corruption', { name: `${name}/partitions/0` }),
    admin('TopicService/GetTopic', all, { name }),
    admin('TopicService/ListTopics', page, { pageSize }),
    admin('TopicService/ListPartitions', `${page}, with logs`, { parent: name, pageSize, includeLogs: true }),
    admin('TopicService/ReassignPartitions', all, { name, placements }, largeRequest),
    admin('TopicService/ListReassignments', all, { parent: 'topics/-', pageSize }),
    admin('TopicService/CancelReassignments', all, { name, partitionIndexes }, { code: FAILED_PRECONDITION }),
    admin('TopicService/ElectLeaders', all, { name, electionType: 'ELECTION_TYPE_PREFERRED' }),
    admin(
      'TopicService/ElectLeaders',
      '120,000 partition indexes',
      {
        name,
        electionType: 'ELECTION_TYPE_PREFERRED',
        partitionIndexes: times(120_000, (index) => index % 128),
      },
      { code: INVALID_ARGUMENT },
    ),
  ];
}

/** The requests about a group with offsets in 10,000 partitions. */
function groupRequests({ admin, sendAdmin }: Target): ExpensiveRequest[] {
  const name = 'topics/large';
  const group = 'groups/large';
  const pageSize = 1_000;
  const partitionIndexes = times(partitionCount, (index) => index);
  const offsets = { name: group, topic: name, partitionIndexes };
  const all = '10,000 partitions';
  const page = 'page of 1,000';
  return [
    admin('GroupService/ResetGroupOffsets', all, { ...offsets, offset: '0' }, largeRequest),
    admin('GroupService/ListGroupOffsets', page, { parent: group, pageSize }),
    admin('GroupService/GetGroup', 'offsets of 10,000 partitions', { name: group }),
    admin('GroupService/ListGroups', '10,000 states', { states: times(10_000, () => 'GROUP_STATE_EMPTY') }),
    admin('GroupService/DeleteGroupOffsets', all, offsets, {
      prepare: () => sendAdmin('GroupService/ResetGroupOffsets', { ...offsets, offset: '0' }),
    }),
    admin(
      'GroupService/DeleteGroup',
      'offsets of 10,000 partitions',
      { name: group },
      {
        prepare: () => sendAdmin('GroupService/ResetGroupOffsets', { ...offsets, offset: '0' }),
      },
    ),
  ];
}

/** The requests that describe brokers and the cluster. */
function clusterRequests({ brokerId, admin, sendAdmin }: Target): ExpensiveRequest[] {
  const long = 'x'.repeat(adminBytes - KIB);
  const pageSize = 1_000;
  const all = '10,000 partitions';
  const page = 'page of 1,000';
  return [
    admin('BrokerService/ListBrokers', all, { pageSize }),
    admin('BrokerService/GetBroker', all, { name: `brokers/${brokerId}` }),
    admin('BrokerService/ListReplicaLogs', page, { parent: `brokers/${brokerId}`, pageSize }),
    admin('BrokerService/UnregisterBroker', `${all}, validation only`, {
      name: `brokers/${brokerId}`,
      validateOnly: true,
    }),
    admin('ClusterService/GetCluster', all, {}),
    admin('ClusterService/GetClusterHealth', all, {}),
    admin('ClusterService/GetRestartCheck', all, { nodeId: brokerId }),
    admin(
      'ClusterService/GetTieredStorage',
      '1,000 tiered partitions',
      {},
      {
        async prepare(attempt) {
          if (attempt > 0) return;
          const configs = { 'remote.storage.enable': 'true' };
          await sendAdmin('TopicService/CreateTopic', {
            topic: { name: 'topics/tiered', partitionCount: 1_000, configs },
          });
        },
      },
    ),
    admin('ClusterService/GetThroughput', 'with history', { includeHistory: true }),
    admin('ClusterService/ListFeatures', page, { pageSize }),
    admin('ClusterService/GetFeature', 'name of 126 KiB', { name: `features/${long}` }, { code: INVALID_ARGUMENT }),
    admin(
      'ClusterService/UpdateFeature',
      'name of 126 KiB',
      { name: `features/${long}`, level: 1 },
      { code: INVALID_ARGUMENT },
    ),
  ];
}

/** The requests about the quorum, a migration, backups and ACLs. */
function operatorRequests({ cluster, admin, sendAdmin }: Target): ExpensiveRequest[] {
  const long = 'x'.repeat(adminBytes - KIB);
  const name = 'topics/large';
  const group = 'groups/large';
  const pageSize = 1_000;
  const partitionIndexes = times(partitionCount, (index) => index);
  const acl = { resourceType: 'TOPIC', resourceName: 'x'.repeat(1_900), principal: 'User:alice', operation: 'READ' };
  const voter = { nodeId: cluster.ids('controller')[0]!, directoryId: 'AAAAAAAAAAAAAAAAAAAAew' };
  const offsets = { name: group, topic: name, partitionIndexes };
  const all = '10,000 partitions';
  const page = 'page of 1,000';
  return [
    admin('QuorumService/GetQuorum', 'no parameters', {}),
    admin('QuorumService/AddVoter', 'host of 126 KiB', { ...voter, host: long, port: 9 }, { code: INVALID_ARGUMENT }),
    admin('QuorumService/RemoveVoter', 'unknown voter', voter, { code: NOT_FOUND }),
    admin('QuorumService/ReplaceVoter', 'unknown voter', { nodeId: 998, newNodeId: 999 }, { code: NOT_FOUND }),
    admin('MigrationService/GetMigration', 'no migration', {}),
    ...['Check', 'Rollback', 'Finalize'].map((verb) =>
      admin(`MigrationService/${verb}Migration`, 'no migration', {}, { code: INVALID_ARGUMENT }),
    ),
    admin(
      'BackupService/CreateBackup',
      `offsets of ${all}`,
      {},
      {
        prepare: () => sendAdmin('GroupService/ResetGroupOffsets', { ...offsets, position: 'LOG_POSITION_END' }),
      },
    ),
    admin('BackupService/CreateBackup', `recovery point of ${all}`, { wait: true }),
    admin('BackupService/GetBackup', all, { includeTopics: true }),
    admin('BackupService/VerifyBackup', all, { checksums: true }),
    admin('BackupService/RestoreTopic', 'unknown topic', { name: 'topics/unknown' }, { code: NOT_FOUND }),
    admin('BackupService/PurgeDeletedTopic', 'unknown topic', { name: 'topics/unknown' }, { code: NOT_FOUND }),
    admin('BackupService/RestoreCluster', 'no backup to restore', {}, { code: REJECTED }),
    admin('BackupService/TakeOverStore', 'the store is owned', {}, { code: REJECTED }),
    admin('BackupService/ResumeRetention', 'retention is not paused', {}),
    admin(
      'BackupService/RebuildManifest',
      'unknown topic',
      { name: 'topics/unknown/partitions/0' },
      { code: NOT_FOUND },
    ),
    admin('AclService/CreateAcl', 'name of 1,900 characters', { acl }),
    admin('AclService/ListAcls', page, { pageSize }),
    admin('AclService/DeleteAcl', 'name of 1,900 characters', { acl }),
  ];
}

/** The requests that go to a registry, a controller and a broker instead of the gateway. */
function internalRequests({ listener }: Target): ExpensiveRequest[] {
  const betweenNodes = (api: string, address: string, method: string, fieldNumber: number) => ({
    api,
    request: '256 KiB of empty elements',
    send: () => call(address, `/milena.${method}`, emptyElements(fieldNumber, 256 * KIB)),
    allowedMs: 250,
    tries: 1,
  });
  return [
    {
      api: 'any RPC of a registry',
      request: '2,000 KiB of empty elements',
      send: () =>
        call(
          listener('registry', 'GRPC'),
          `/${adminPackage}.SchemaService/RegisterSchema`,
          emptyElements(2, 2_000 * KIB),
        ),
    },
    betweenNodes(
      'ControllerService',
      listener('controller', 'CONTROLLER'),
      'controller.v1.ControllerService/DeleteTopics',
      2,
    ),
    betweenNodes(
      'BrokerAdminService',
      listener('broker', 'INTERNAL'),
      'broker.v1.BrokerAdminService/DescribeReplicaLogs',
      1,
    ),
  ];
}

/** Returns the requests, which must be sent in order. `source` is a second cluster, which a link may mirror. */
export function grpcRequests(
  cluster: Cluster,
  methods: ReadonlyMap<string, DescMethod>,
  source: Cluster,
): ExpensiveRequest[] {
  const listener = (role: ProcessRole, name: string) => cluster.listener(role, cluster.ids(role)[0]!, name);
  const gateway = listener('gateway', 'GRPC');
  const brokerId = cluster.ids('broker')[0]!;

  async function sendAdmin(api: string, json: JsonObject, expectedCode: number | number[] = OK) {
    const { input } = methods.get(api)!;
    const status = await call(gateway, `/${adminPackage}.${api}`, toBinary(input, fromJson(input, json)));
    expect([expectedCode].flat().includes(status.code), `status ${status.code}: ${status.message.slice(0, 300)}`);
  }
  const admin: ExpensiveAdminRequest = (api, request, json, { code = OK, ...more } = {}) => ({
    api,
    request,
    send: () => sendAdmin(api, json, code),
    ...more,
  });
  const target = { cluster, listener, gateway, brokerId, admin, sendAdmin };
  return [
    ...unauthenticatedRequests(target),
    ...topicCreationRequests(target),
    ...recordRequests(target),
    ...partitionRequests(target),
    ...groupRequests(target),
    ...clusterRequests(target),
    ...operatorRequests(target),
    ...metadataRequests(admin),
    ...clientRequests(admin),
    ...nodeRequests(admin, brokerId),
    ...balancingRequests(admin, brokerId),
    admin('TopicService/DeleteTopic', '10,000 partitions', { name: 'topics/large' }, manyLogs),
    ...schemaRequests(admin, cluster),
    ...mirrorRequests(admin, { gateway, source }),
    ...internalRequests(target),
  ];
}
