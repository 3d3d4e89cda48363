import { brokerName, nodeIdIn, type AdminCall, type AdminRequest, type AdminResponse } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import type { BrokerService } from '@milena/proto/admin/broker';
import type { ReplicaLog } from '@milena/proto/broker/broker_admin';
import type { GatewayContext } from '../gateway-context';
import { partitionFields, partitionQuery } from '../lists/partition-query';

/** Maximum number of logs that a broker returns in one response. */
const LOGS_PER_REQUEST = 1_001;

/** Lists the replica logs of a broker, as that broker reports them. */
export async function listReplicaLogs(
  context: GatewayContext,
  request: AdminRequest<typeof BrokerService, 'listReplicaLogs'>,
  call: AdminCall,
): AdminResponse<typeof BrokerService, 'listReplicaLogs'> {
  const id = nodeIdIn(request.parent);
  const query = partitionQuery<Plain<ReplicaLog>>(request, `${brokerName(id)}/logs`, {
    size_bytes: { type: 'number', of: ({ sizeBytes }) => sizeBytes },
    leader: { type: 'boolean', of: ({ isLeader }) => isLeader },
  });
  if (!query.ok) return query;
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { needed } = query.value;
  const limit = Math.min(needed.limit, LOGS_PER_REQUEST);
  const logs: Plain<ReplicaLog>[] = [];
  let totalCount = 0;
  while (logs.length < needed.limit) {
    const after = logs.at(-1)?.topicPartition ?? needed.after;
    const response = await context.callBroker(
      id,
      brokerAdminRpcs.listReplicaLogs,
      { ...(after && { after }), limit },
      call,
    );
    if (!response.ok) return response;
    totalCount = response.value.totalCount;
    logs.push(...response.value.logs);
    if (response.value.logs.length < limit) break;
  }
  const { items, nextPageToken, totalSize } = query.value.page(logs);
  const replicaLogs = items.map(({ topicPartition, isLeader, ...log }) => ({
    ...partitionFields(topicPartition),
    logStartOffset: BigInt(log.logStartOffset),
    logEndOffset: BigInt(log.logEndOffset),
    highWatermark: BigInt(log.highWatermark),
    sizeBytes: BigInt(log.sizeBytes),
    leader: isLeader,
  }));
  return success({ replicaLogs, nextPageToken, totalSize: query.value.range === undefined ? totalSize : totalCount });
}
