import { authorizerRpcs, brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { replicationConfig } from '@milena/config-schema';
import type { BrokerContext } from '@milena/kafka-apis';
import type { LogScrubber } from '@milena/log-scrubber';
import { failure, success, type Result } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import type { ListReplicaLogsRequest } from '@milena/proto/broker/broker_admin';
import type { GetThroughputRequest, GetThroughputResponse } from '@milena/proto/broker/broker_state';
import type { DescribeRemoteLogsRequest } from '@milena/proto/broker/remote_storage';
import type { BrokerStrays, LogDirectories, ReplicaLogs } from '@milena/replica-manager';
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
import { diskHealth, largestStrays, logDirectoryUsage, topicSizes } from './disk-usage';
import { findOffsets } from './find-offsets';
import { serveService } from './serve-service';
import type { TieringReports } from './tiering/tiering-reports';
import { topicConfigs } from './topic-configs';

/** Maximum number of items in one response, whatever limit the request specifies. */
const LIMIT_MAX = 1_001;
/** Maximum number of partitions that are looked up for one request. */
const PARTITIONS_MAX = 10_000;

/** Maximum time for which a request waits until the broker has applied the metadata that it requires. */
const METADATA_TIMEOUT_MS = 2_000;

const NOT_TIERED = failure('INVALID_REQUEST', 'The broker does not have remote.log.storage.system.enable=true.');

export interface BrokerAdminOptions {
  readonly broker: Pick<
    BrokerContext,
    'image' | 'config' | 'groups' | 'shares' | 'platform' | 'logDirectories' | 'replicaManager'
  >;
  readonly replicaLogs: ReplicaLogs;
  readonly strays: Pick<BrokerStrays, 'refresh' | 'list' | 'delete'>;
  readonly throughput: (request: Plain<GetThroughputRequest>) => Plain<GetThroughputResponse>;
  readonly scrubber: Pick<LogScrubber, 'corruptRanges' | 'readChecksums' | 'discardCorrupt'>;
  /** Undefined if the broker has no tiered storage. */
  readonly tiering: TieringReports | undefined;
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
  { broker, replicaLogs, strays, throughput, scrubber, tiering, isReady, waitForMetadataEnd }: BrokerAdminOptions,
): void {
  async function atMetadataEnd<T>(end: number, read: () => Result<T>): Promise<Result<T>> {
    if (await waitForMetadataEnd(end, METADATA_TIMEOUT_MS)) return read();
    return failure(
      'BROKER_NOT_AVAILABLE',
      `The broker has not yet applied the metadata log up to offset ${end}. Retry later.`,
    );
  }

  serveService(host, brokerAdminRpcs, {
    listGroups: (request) => listGroups(broker.groups, bounded(request)),
    describeGroup: ({ groupId }) => describeGroup(broker, groupId),
    deleteGroup: ({ groupId }) => deleteGroup(broker, groupId),
    listGroupOffsets: (request) => listGroupOffsets(broker, bounded(request)),
    batchGetGroupOffsets: ({ groupIds }) => batchGetGroupOffsets(broker, groupIds.slice(0, LIMIT_MAX)),
    commitGroupOffsets: (request) => commitGroupOffsets(broker, request),
    deleteGroupOffsets: (request) => deleteGroupOffsets(broker, request),
    listLogDirectories: () => success({ directories: logDirectoryUsage(broker.logDirectories) }),
    async listStrayDirectories() {
      await strays.refresh();
      return success({ directories: largestStrays(strays.list()) });
    },
    async deleteStrayDirectories({ names, validateOnly }) {
      const deleted = await strays.delete(names, validateOnly);
      return deleted.ok ? success({ directories: deleted.value }) : deleted;
    },
    getTopicSizes: ({ topics }) => success({ topics: topicSizes(replicaLogs, topics) }),
    getThroughput: (request) => success(throughput(request)),
    findOffsets: (request) => findOffsets(broker.replicaManager, request),
    listReplicaLogs: (request) => success(listReplicaLogs(replicaLogs, broker.logDirectories, bounded(request))),
    describeReplicaLogs: ({ partitions }) =>
      success({
        logs: partitions.slice(0, PARTITIONS_MAX).flatMap((partition) => replicaLogs.find(partition) ?? []),
        metadataOffset: broker.image().provenance.offset,
      }),
    readChecksums: (request) => scrubber.readChecksums(request),
    discardCorruptRecords: (request) => scrubber.discardCorrupt(request),
    getReplicationConfig: () =>
      success({
        ...replicationConfig(broker.config.server),
        ...diskHealth(broker.logDirectories, strays.list()),
        isReady: isReady(),
        supervisedIds: broker.config.server.list('broker.supervised.ids').map(Number),
        corruptReplicas: corruptReplicas(scrubber.corruptRanges()),
      }),
    getRemoteStorage: ({ uploadDelayMs }) =>
      tiering === undefined ? NOT_TIERED : success(tiering.summary(uploadDelayMs)),
    describeRemoteLogs: (request) =>
      tiering === undefined ? NOT_TIERED : success(describeRemoteLogs(tiering, request)),
    listTopicConfigs: ({ topic, metadataEnd }) => atMetadataEnd(metadataEnd, () => topicConfigs(broker, topic)),
    listConfigs: ({ groupId, metadataEnd }) =>
      atMetadataEnd(metadataEnd, () => success({ configs: brokerConfigs(broker, groupId) })),
  });
  serveService(host, authorizerRpcs, {
    getAuthorizerConfig() {
      const { server } = broker.config;
      return success({
        enabled: server.string('authorizer.class.name') !== '',
        superUsers: superUsersIn(server.string('super.users')),
        allowsWithoutAcl: server.boolean('allow.everyone.if.no.acl.found'),
      });
    },
  });
}

function listReplicaLogs(
  logs: ReplicaLogs,
  directories: LogDirectories,
  { after, limit }: Plain<ListReplicaLogsRequest>,
) {
  const spareBytes = Math.min(directories.condition().spareBytes, Number.MAX_SAFE_INTEGER);
  return { logs: logs.list(after, limit), totalCount: logs.count(), spareBytes };
}

function describeRemoteLogs(reports: TieringReports, { topic, partitions }: Plain<DescribeRemoteLogsRequest>) {
  const tieringOf = reports.describer();
  return {
    partitions: partitions.slice(0, LIMIT_MAX).flatMap((partition) => {
      const tiering = tieringOf({ topic, partition });
      return tiering === undefined ? [] : [{ partition, tiering }];
    }),
  };
}

export function bounded<Request extends { readonly limit: number }>(request: Request): Request {
  return { ...request, limit: Math.min(request.limit, LIMIT_MAX) };
}
