import type { GatewayOptions } from '@milena/cli-runtime';
import { allPages, printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { AdminReplicaLogSchema, BrokerService } from '@milena/proto';

/** `milena broker replicas`. */
export async function listReplicas(id: number, options: GatewayOptions): Promise<void> {
  const pages = await withGateway(options, (gateway) =>
    allPages((page) => gateway.client(BrokerService).listReplicaLogs({ parent: `brokers/${id}`, ...page })),
  );
  const logs = pages.flatMap(({ replicaLogs }) => replicaLogs);
  await printMessages(options.output, AdminReplicaLogSchema, logs, [
    { heading: 'TOPIC', cell: (log) => log.topic },
    { heading: 'PARTITION', cell: (log) => log.partition },
    { heading: 'ROLE', cell: (log) => (log.isLeader ? 'leader' : 'follower') },
    { heading: 'START', cell: (log) => `${log.logStartOffset}` },
    { heading: 'HIGH WATERMARK', cell: (log) => `${log.highWatermark}` },
    { heading: 'END', cell: (log) => `${log.logEndOffset}` },
    { heading: 'BYTES', cell: (log) => `${log.sizeBytes}` },
  ]);
}
