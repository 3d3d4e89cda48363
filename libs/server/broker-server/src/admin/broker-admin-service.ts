import {
  batchGetGroupOffsetsRpc,
  commitGroupOffsetsRpc,
  deleteGroupOffsetsRpc,
  deleteGroupRpc,
  deleteStrayDirectoriesRpc,
  describeGroupRpc,
  describeReplicaLogsRpc,
  discardCorruptRecordsRpc,
  findOffsetsRpc,
  getAuthorizerConfigRpc,
  getReplicationConfigRpc,
  getThroughputRpc,
  getTopicSizesRpc,
  listConfigsRpc,
  listGroupOffsetsRpc,
  listGroupsRpc,
  listLogDirectoriesRpc,
  listReplicaLogsRpc,
  listStrayDirectoriesRpc,
  listTopicConfigsRpc,
  readChecksumsRpc,
  type BrokerThroughput,
  type Rpc,
  type ThroughputTopics,
} from '@milena/cluster-protocol';
import { replicationConfig } from '@milena/config-schema';
import type { BrokerContext } from '@milena/kafka-apis';
import type { LogScrubber } from '@milena/log-scrubber';
import { failure, success, type Result } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import type { BrokerStrays, ReplicaLogs } from '@milena/replica-manager';
import { superUsersIn } from '@milena/security';
import {
  batchGetGroupOffsets,
  commitGroupOffsets,
  deleteGroup,
  deleteGroupOffsets,
  describeGroup,
  listGroupOffsets,
  listGroups,
} from './admin-groups';
import { brokerConfigs } from './broker-configs';
import { corruptReplicas } from './corrupt-replicas';
import { largestStrays, logDirectoryUsage, strayUsage, topicSizes } from './disk-usage';
import { findOffsets } from './find-offsets';
import { topicConfigs } from './topic-configs';

/** Maximum number of items in one response, whatever limit the request specifies. */
const LIMIT_MAX = 1_001;
/** Maximum number of partitions that are looked up for one request. */
const PARTITIONS_MAX = 10_000;

/** Maximum time for which a request waits until the broker has applied the metadata that it requires. */
const METADATA_TIMEOUT_MS = 2_000;

export interface BrokerAdminOptions {
  readonly broker: Pick<
    BrokerContext,
    'image' | 'config' | 'groups' | 'shares' | 'platform' | 'logDirectories' | 'replicaManager'
  >;
  readonly replicaLogs: ReplicaLogs;
  readonly strays: Pick<BrokerStrays, 'list' | 'delete'>;
  readonly throughput: (topics: ThroughputTopics) => BrokerThroughput;
  readonly scrubber: Pick<LogScrubber, 'corruptRanges' | 'readChecksums' | 'discardCorrupt'>;
  readonly isReady: () => boolean;
  /** Waits until the broker has applied the metadata log up to `end` (exclusive). Resolves to false on timeout. */
  readonly waitForMetadataEnd: (end: number, timeoutMs: number) => Promise<boolean>;
}

/**
 * Registers `BrokerAdminService`, which serves broker-local state on the inter-broker listener. Call it before the host
 * starts listening.
 */
export function serveBrokerAdmin(
  host: ServiceHost,
  { broker, replicaLogs, strays, throughput, scrubber, isReady, waitForMetadataEnd }: BrokerAdminOptions,
): void {
  serve(host, listGroupsRpc, (request) => listGroups(broker.groups, bounded(request)));
  serve(host, describeGroupRpc, ({ groupId }) => describeGroup(broker, groupId));
  serve(host, deleteGroupRpc, ({ groupId }) => deleteGroup(broker, groupId));
  serve(host, listGroupOffsetsRpc, (request) => listGroupOffsets(broker, bounded(request)));
  serve(host, batchGetGroupOffsetsRpc, (groupIds) => batchGetGroupOffsets(broker, groupIds.slice(0, LIMIT_MAX)));
  serve(host, commitGroupOffsetsRpc, (request) => commitGroupOffsets(broker, request));
  serve(host, deleteGroupOffsetsRpc, (request) => deleteGroupOffsets(broker, request));
  serve(host, listLogDirectoriesRpc, () => success(logDirectoryUsage(broker.logDirectories)));
  serve(host, listStrayDirectoriesRpc, () => success(largestStrays(strays.list())));
  serve(host, deleteStrayDirectoriesRpc, ({ names, validateOnly }) => strays.delete(names, validateOnly));
  serve(host, getTopicSizesRpc, (topics) => success(topicSizes(replicaLogs, topics)));
  serve(host, getThroughputRpc, (topics) => success(throughput(topics)));
  serve(host, findOffsetsRpc, (request) => findOffsets(broker.replicaManager, request));
  serve(host, listReplicaLogsRpc, (request) => {
    const { after, limit } = bounded(request);
    return success({ logs: replicaLogs.list(after, limit) });
  });
  serve(host, describeReplicaLogsRpc, ({ partitions }) => {
    const found = partitions.slice(0, PARTITIONS_MAX).map((topicPartition) => replicaLogs.find(topicPartition));
    return success({ logs: found.filter((log) => log !== undefined) });
  });
  serve(host, readChecksumsRpc, (request) => scrubber.readChecksums(request));
  serve(host, discardCorruptRecordsRpc, (request) => scrubber.discardCorrupt(request));
  serve(host, getAuthorizerConfigRpc, () => {
    const { server } = broker.config;
    return success({
      enabled: server.string('authorizer.class.name') !== '',
      superUsers: superUsersIn(server.string('super.users')),
      allowsWithoutAcl: server.boolean('allow.everyone.if.no.acl.found'),
    });
  });
  serve(host, getReplicationConfigRpc, () =>
    success({
      ...replicationConfig(broker.config.server),
      isReady: isReady(),
      disks: broker.logDirectories.condition(),
      ...strayUsage(strays.list()),
      corruptReplicas: corruptReplicas(scrubber.corruptRanges()),
    }),
  );
  async function atMetadataEnd<T>(end: number, read: () => Result<T>): Promise<Result<T>> {
    if (await waitForMetadataEnd(end, METADATA_TIMEOUT_MS)) return read();
    return failure(
      'BROKER_NOT_AVAILABLE',
      `The broker has not yet applied the metadata log up to offset ${end}. Retry later.`,
    );
  }
  serve(host, listTopicConfigsRpc, ({ topic, metadataEnd }) =>
    atMetadataEnd(metadataEnd, () => topicConfigs(broker, topic)),
  );
  serve(host, listConfigsRpc, ({ groupId, metadataEnd }) =>
    atMetadataEnd(metadataEnd, () => success(brokerConfigs(broker, groupId))),
  );
}

export function bounded<Request extends { readonly limit: number }>(request: Request): Request {
  return { ...request, limit: Math.min(request.limit, LIMIT_MAX) };
}

export function serve<Request, Response>(
  host: ServiceHost,
  rpc: Rpc<Request, Response>,
  handle: (request: Request) => Result<Response> | Promise<Result<Response>>,
): void {
  host.unary(rpc.method, async (bytes) => {
    const response = await handle(rpc.decodeRequest(bytes));
    return response.ok ? success(rpc.encodeResponse(response.value)) : response;
  });
}
