import { printable, tableText, type Column, type GatewayOptions } from '@milena/cli-runtime';
import { printMessage, withGateway } from '@milena/cli-runtime/gateway';
import { sizeText } from '@milena/model';
import { ClusterService } from '@milena/proto/admin/cluster';
import {
  BrokerTiering_State,
  GetTieredStorageResponseSchema,
  type BrokerTiering,
} from '@milena/proto/admin/tiered_storage';
import { warnOfUnreachable } from '../warn-of-unreachable';

const COLUMNS: readonly Column<BrokerTiering>[] = [
  { heading: 'BROKER', cell: ({ brokerId }) => brokerId },
  { heading: 'STORE', cell: ({ url }) => url },
  { heading: 'STATE', cell: ({ state }) => BrokerTiering_State[state]?.toLowerCase().replaceAll('_', '-') },
  { heading: 'LEADERS', cell: ({ leaderCount }) => leaderCount },
  { heading: 'UPLOAD LAG', cell: ({ uploadLagBytes }) => sizeText(uploadLagBytes) },
];

/** `milena cluster tiered-storage`. */
export async function describeTieredStorage(options: GatewayOptions): Promise<void> {
  const response = await withGateway(options, (gateway) => gateway.client(ClusterService).getTieredStorage({}));
  const { brokers, unreachable, topicCount, remoteBytes, deletedTopicCount } = response;
  warnOfUnreachable([response]);
  if (options.output !== 'table') return printMessage(options.output, GetTieredStorageResponseSchema, response);
  if (brokers.length + unreachable.length === 0) {
    process.stdout.write('No broker has tiered storage (remote.log.storage.system.enable).\n');
    return;
  }
  const deleted = deletedTopicCount === 0 ? '' : ` Deleted topics that may still have objects: ${deletedTopicCount}.`;
  const errors = brokers.flatMap(({ brokerId, errorMessage, deletionErrorMessage }) => [
    ...(errorMessage === '' ? [] : [`Broker ${brokerId}: ${errorMessage}`]),
    ...(deletionErrorMessage === '' ? [] : [`Broker ${brokerId}, removing deleted topics: ${deletionErrorMessage}`]),
  ]);
  const lines = [
    `Tiered topics: ${topicCount}, with ${sizeText(remoteBytes)} in the object store.${deleted}`,
    ...(response.unexplainedBytes > 0n
      ? [`Unexplained objects: ${sizeText(response.unexplainedBytes)}. See \`milena cluster health\`.`]
      : []),
    ...(response.retentionPaused ? ['Retention is paused. See `milena cluster resume-retention --dry-run`.'] : []),
    ...errors,
  ];
  process.stdout.write(`${tableText(brokers, COLUMNS)}\n${lines.map((line) => `${printable(line)}\n`).join('')}`);
}
