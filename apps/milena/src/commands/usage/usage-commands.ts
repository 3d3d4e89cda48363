import type { GatewayOptions } from '@milena/cli-runtime';
import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import {
  BrokerService,
  BrokerThroughputSchema,
  ClusterService,
  GroupSchema,
  GroupService,
  GroupState,
  LogDirectorySchema,
  TopicSchema,
  TopicService,
} from '@milena/proto';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';
import { warnOfUnreachable } from '../warn-of-unreachable';

const sizeCell = (bytes: bigint | undefined): string => (bytes === undefined ? '-' : sizeText(bytes));

/** `milena broker log-dirs [broker]`. */
export async function listLogDirectories(brokerId: number | undefined, options: ListOptions): Promise<void> {
  const parent = `brokers/${brokerId ?? '-'}`;
  const directories = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(BrokerService).listLogDirectories({ ...page, parent }),
      (page) => page.logDirectories,
    ),
  );
  await printMessages(options.output, LogDirectorySchema, directories, [
    { heading: 'BROKER', cell: (directory) => directory.brokerId },
    { heading: 'PATH', cell: ({ path }) => path },
    { heading: 'STATE', cell: ({ offline, cordoned }) => (offline ? 'offline' : cordoned ? 'cordoned' : 'online') },
    { heading: 'REPLICAS', cell: ({ replicaCount }) => replicaCount },
    { heading: 'SIZE', cell: ({ sizeBytes }) => sizeCell(sizeBytes) },
    { heading: 'FREE', cell: ({ freeBytes }) => sizeCell(freeBytes) },
    { heading: 'TOTAL', cell: ({ totalBytes }) => sizeCell(totalBytes) },
  ]);
}

/** `milena broker throughput`. */
export async function showThroughput(options: GatewayOptions): Promise<void> {
  const response = await withGateway(options, (gateway) => gateway.client(ClusterService).getThroughput({}));
  warnOfUnreachable([response]);
  const rateCell = (bytes = 0): string => `${sizeText(BigInt(Math.round(bytes)))}/s`;
  await printMessages(options.output, BrokerThroughputSchema, response.brokers, [
    { heading: 'BROKER', cell: ({ brokerId }) => brokerId },
    { heading: 'IN', cell: ({ throughput }) => rateCell(throughput?.bytesInPerSecond) },
    { heading: 'OUT', cell: ({ throughput }) => rateCell(throughput?.bytesOutPerSecond) },
    { heading: 'RECORDS IN', cell: ({ throughput }) => `${(throughput?.recordsInPerSecond ?? 0).toFixed(1)}/s` },
  ]);
}

/** `milena topic sizes`. */
export async function listTopicSizes(options: ListOptions): Promise<void> {
  const topics = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(TopicService).listTopics({ ...page, includeInternal: true, includeSizes: true }),
      (page) => page.topics,
    ),
  );
  await printMessages(options.output, TopicSchema, topics, [
    { heading: 'TOPIC', cell: ({ name }) => name.slice('topics/'.length) },
    { heading: 'PARTITIONS', cell: ({ partitionCount }) => partitionCount },
    { heading: 'SIZE', cell: ({ sizeBytes }) => sizeCell(sizeBytes) },
    { heading: 'ALL REPLICAS', cell: ({ diskBytes }) => sizeCell(diskBytes) },
  ]);
}

/** `milena group lag`. */
export async function listGroupLag(options: ListOptions): Promise<void> {
  const groups = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(GroupService).listGroups({ ...page, includeLag: true }),
      (page) => page.groups,
    ),
  );
  await printMessages(options.output, GroupSchema, groups, [
    { heading: 'GROUP', cell: ({ groupId }) => groupId },
    { heading: 'TYPE', cell: ({ type }) => type || '-' },
    { heading: 'STATE', cell: ({ state }) => GroupState[state]?.toLowerCase() ?? '-' },
    { heading: 'LAG', cell: ({ lag }) => lag?.toString() ?? '-' },
  ]);
}
