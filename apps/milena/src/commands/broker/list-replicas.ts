import { printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { ReplicaLogSchema, BrokerService } from '@milena/proto/admin/broker';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';

/** `milena broker replicas`. */
export async function listReplicas(id: number, options: ListOptions): Promise<void> {
  const logs = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(BrokerService).listReplicaLogs({ parent: `brokers/${id}`, ...page }),
      (page) => page.replicaLogs,
    ),
  );
  await printMessages(options.output, ReplicaLogSchema, logs, [
    { heading: 'TOPIC', cell: (log) => log.topic.slice('topics/'.length) },
    { heading: 'PARTITION', cell: (log) => log.partitionIndex },
    { heading: 'ROLE', cell: (log) => (log.leader ? 'leader' : 'follower') },
    { heading: 'START', cell: (log) => `${log.logStartOffset}` },
    { heading: 'HIGH WATERMARK', cell: (log) => `${log.highWatermark}` },
    { heading: 'END', cell: (log) => `${log.logEndOffset}` },
    { heading: 'BYTES', cell: (log) => `${log.sizeBytes}` },
  ]);
}
