import {
  brokerAdminRpcs,
  brokerBackupRpcs,
  brokerNodeRpcs,
  describeQuorumRpc,
  mirrorCoordinatorRpcs,
  mirrorFetcherRpcs,
  nodeRelayRpcs,
  nodeRpcs,
  registryRpcs,
  type Plain,
} from '@milena/cluster-protocol';
import type { MetadataRecord } from '@milena/metadata';
import { failure, success } from '@milena/model';
import { BrokerTiering_State } from '@milena/proto/admin/tiered_storage';
import type { GetReplicationConfigResponse } from '@milena/proto/broker/broker_admin';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';
import type { MirrorPartitionStatus } from '@milena/proto/broker/broker_mirror';
import type { MirrorLinkStatus } from '@milena/proto/broker/broker_mirror_coordinator';
import type { GetRemoteStorageResponse } from '@milena/proto/broker/remote_storage';
import type { CallNodeRequest } from '@milena/proto/node/call_node';
import type { GetStatusResponse } from '@milena/proto/registry/registry';
import type { NodeReport } from '../health/finding';
import { broker, controller, GatewayFixture, served, testUuid, topic } from './gateway-fixture';

/** A health report as JSON. */
interface Health {
  readonly status: string;
  readonly findings?: readonly Readonly<Record<'code' | 'problem' | 'action', string> & { cause?: string }>[];
}

/** What differs from a healthy cluster of brokers 1 and 2 with the topic `orders`, led by broker 1. */
export interface Scenario {
  /** For how long DescribeQuorum requests fail, although the gateway's fetches succeed. */
  readonly quorumOutageMs?: number;
  readonly records?: readonly MetadataRecord[];
  /** The brokers that respond, with what differs from the defaults. */
  readonly brokers?: Readonly<Record<number, Partial<Plain<GetReplicationConfigResponse>>>>;
  /** The nodes that respond to GetNode: brokers below 100, controllers below 200, and above that attached gateways. */
  readonly nodes?: Readonly<Record<number, Partial<NodeReport>>>;
  /** The attached schema registries, with what differs from `READY_REGISTRY`. An undefined one does not respond. */
  readonly registries?: Readonly<Record<number, Partial<Plain<GetStatusResponse>> | undefined>>;
  /** The brokers that have tiered storage, with what differs from `WORKING_STORAGE`. */
  readonly storage?: Readonly<Record<number, Partial<Plain<GetRemoteStorageResponse>>>> | undefined;
  /** The brokers that report their part of the backup, with what differs from a current backup of the metadata. */
  readonly backups?: Readonly<Record<number, Partial<Plain<BackupStatus>>>>;
  /** What every broker reports about mirror links and mirror partitions. */
  readonly mirrors?: {
    readonly links: Plain<MirrorLinkStatus>[];
    readonly partitions: Plain<MirrorPartitionStatus>[];
  };
  /** How long ago each voter was caught up. The first is the leader, 101. */
  readonly voterLagsMs?: readonly number[];
  /** How long ago each observer fetched, by node id. */
  readonly observerLagsMs?: Readonly<Record<number, number>>;
}

const DEFAULTS = {
  minInsyncReplicas: 1,
  offsetsReplicationFactor: 3,
  transactionStateReplicationFactor: 3,
  shareStateReplicationFactor: 3,
  offlineLogDirectoryCount: 0,
  stalledLogDirectories: [],
  strayDirectoryCount: 0,
  strayBytes: 0,
  supervisedIds: [],
  corruptReplicas: [],
};

/** The status of a schema registry without a problem. */
export const READY_REGISTRY: Plain<GetStatusResponse> = {
  notReadyReason: '',
  topic: '_schemas',
  replicationFactor: 3,
  readProblem: '',
  unsafeReason: '',
  protectionDenied: false,
  skippedRecords: [],
};

const NO_PARTITIONS = { count: 0, topics: [] };
const WORKING_STORAGE: Plain<GetRemoteStorageResponse> = {
  url: 's3://bucket/prefix',
  state: BrokerTiering_State.AVAILABLE,
  cause: '',
  action: '',
  deletionError: '',
  unexplained: { count: 0, topics: [] },
  unexplainedBytes: 0,
  unknownTopicIds: [],
  unknownBytes: 0,
  retained: [],
  leaderCount: 0,
  uploadLagBytes: 0,
  delayedUploads: [],
  corrupt: NO_PARTITIONS,
  waitingLeaders: NO_PARTITIONS,
  waitingFollowers: NO_PARTITIONS,
};

const roleOf = (id: number): string => ['broker', 'controller', 'gateway'][Math.floor(id / 100)] ?? '';

/** Creates the cluster of a scenario. The gateway's own file disagrees with every broker. */
export async function cluster(scenario: Scenario = {}): Promise<GatewayFixture> {
  const { records = [], brokers = { 1: {}, 2: {} }, nodes = {} } = scenario;
  const idsOf = (role: string) =>
    Object.keys(nodes)
      .map(Number)
      .filter((id) => roleOf(id) === role);
  const fixture = new GatewayFixture({ 'min.insync.replicas': '3', 'offsets.topic.replication.factor': '9' });
  const controllers = idsOf('controller').map(controller);
  const registered = [1, 2].map((id) => ({ ...broker(id), ...(scenario.storage?.[id] && { hasRemoteStorage: true }) }));
  fixture.log.commit([...registered, ...controllers, ...topic('orders', 1, [1]), ...records]);
  await fixture.pollReadiness(2);
  const respondsFromMs = fixture.time.clock.monotonicMs() + (scenario.quorumOutageMs ?? 0);
  const quorumResponse = () =>
    fixture.time.clock.monotonicMs() < respondsFromMs
      ? failure('REQUEST_TIMED_OUT', 'too slow')
      : success(quorumOf(scenario) as never);
  fixture.server('controller', 9093, served(describeQuorumRpc, quorumResponse));
  const getNode = ({ nodeId }: Plain<CallNodeRequest>) => {
    if (nodes[nodeId] === undefined) return failure('RESOURCE_NOT_FOUND', 'not here');
    const identity = { nodeId, roles: [roleOf(nodeId)], version: '1.9.0', startTimeMs: 0, hostname: 'host' };
    const report = {
      ...identity,
      host: 'host',
      inSync: true,
      notInSyncReason: '',
      supervisedIds: [],
      logLevel: 'info',
      replicationSettings: [],
      certificateExpiries: [],
      eventLoopBusyPercent: 0,
      eventLoopCpuPercent: 0,
    };
    return success({ response: nodeRpcs.getNode.encodeResponse({ ...report, ...nodes[nodeId] }) });
  };
  for (const [id, own] of Object.entries(brokers)) {
    const report = served(brokerAdminRpcs.getReplicationConfig, () => success({ ...DEFAULTS, ...own }));
    fixture.server(
      `broker${id}`,
      9094,
      report,
      served(brokerNodeRpcs.callNode, getNode),
      ...tieringRpcs(fixture, scenario, Number(id)),
      ...mirrorRpcs(scenario),
    );
  }
  const gateways = idsOf('gateway').map((nodeId) => ({ nodeId, roles: ['gateway'] }));
  const registries = startRegistries(fixture, scenario);
  const attached = served(nodeRelayRpcs.listAttachedNodes, () => success({ nodes: [...gateways, ...registries] }));
  for (const id of idsOf('controller'))
    fixture.server(`controller${id}`, 9093, attached, served(nodeRelayRpcs.callNode, getNode));
  return fixture;
}

function tieringRpcs(fixture: GatewayFixture, { storage, backups }: Scenario, id: number) {
  const current = {
    uploadsMetadata: true,
    encrypted: true,
    intervalMs: 300_000,
    pins: [],
    recoveryPointProblem: '',
    lastSuccessMs: fixture.time.clock.wallMs(),
  };
  const status = { ...current, offsetsPartitionCount: 0, error: '', suspendedReason: '', ...backups?.[id] };
  return [
    served(brokerAdminRpcs.getRemoteStorage, () => success({ ...WORKING_STORAGE, ...storage?.[id] })),
    ...(backups?.[id] ? [served(brokerBackupRpcs.getBackupStatus, () => success({ status } as never))] : []),
  ];
}

function mirrorRpcs({ mirrors: { links, partitions } = { links: [], partitions: [] } }: Scenario) {
  return [
    served(mirrorCoordinatorRpcs.describeMirrorLinks, () => success({ links })),
    served(mirrorFetcherRpcs.describeMirrorPartitions, () => success({ partitions })),
  ];
}

function startRegistries(fixture: GatewayFixture, { registries = {} }: Scenario) {
  return Object.entries(registries).map(([id, own]) => {
    const status = served(registryRpcs.getStatus, () => success({ ...READY_REGISTRY, ...own }));
    if (own !== undefined) fixture.server(`registry${id}`, 9645, status);
    return { nodeId: Number(id), roles: ['registry'], registryAddress: `registry${id}:9645` };
  });
}

function quorumOf({ voterLagsMs = [0, 0, 0], observerLagsMs = {} }: Scenario) {
  const progress = (id: number, lagMs: number) => ({
    replica: { id, directoryId: testUuid(id) },
    endpoint: { host: `controller${id}`, port: 9093 },
    logEndOffset: 1,
    lastFetchTimestamp: 100_000 - lagMs,
    lastCaughtUpTimestamp: 100_000 - lagMs,
  });
  const voters = voterLagsMs.map((lagMs, index) => progress(101 + index, lagMs));
  const observers = Object.entries(observerLagsMs).map(([id, lagMs]) => progress(Number(id), lagMs));
  return { type: 'describeQuorum', error: 'NONE', clusterId: 'cluster', leaderId: 101, epoch: 1, voters, observers };
}

/** The record that changes the partition of `orders`. */
export const change = (fields: object): MetadataRecord => ({
  type: 'PartitionChangeRecord',
  topicId: testUuid(1),
  partitionId: 0,
  ...fields,
});

export const healthOf = async (fixture: GatewayFixture): Promise<Health> =>
  (await fixture.call('ClusterService/GetClusterHealth'))['health'] as Health;

export const health = async (scenario?: Scenario): Promise<Health> => healthOf(await cluster(scenario));

/** The codes of the findings in their order. A consequence reads `CODE < CAUSE`. */
export const codes = ({ findings = [] }: Health): readonly string[] =>
  findings.map(({ code, cause }) => (cause === undefined ? code : `${code} < ${cause}`));
