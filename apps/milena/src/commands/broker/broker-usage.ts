import type { GatewayOptions } from '@milena/cli-runtime';
import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import { BrokerService } from '@milena/proto/admin/broker';
import { ClusterService } from '@milena/proto/admin/cluster';
import { LogDirectorySchema } from '@milena/proto/admin/log_directory';
import { BrokerThroughputSchema } from '@milena/proto/admin/throughput';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';
import { sizeCell } from '../size-cell';
import { warnOfUnreachable } from '../warn-of-unreachable';

/** The states of a log directory other than `online`, the most severe first. */
const STATES = ['offline', 'stalled', 'cordoned'] as const;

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
    { heading: 'STATE', cell: (directory) => STATES.find((state) => directory[state]) ?? 'online' },
    { heading: 'REPLICAS', cell: ({ offline, replicaCount }) => (offline ? '-' : replicaCount) },
    { heading: 'SIZE', cell: ({ offline, sizeBytes }) => sizeCell(offline ? undefined : sizeBytes) },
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
