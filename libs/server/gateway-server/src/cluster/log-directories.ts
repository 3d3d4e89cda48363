import type { AdminCall, AdminRequest, AdminResponse, ListFields } from '@milena/admin-api';
import { brokerAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import type { BrokerService } from '@milena/proto/admin/broker';
import type { LogDirectory } from '@milena/proto/broker/broker_state';
import type { GatewayContext } from '../gateway-context';
import { listFromBrokers, type OfBroker } from './list-from-brokers';

const FIELDS: ListFields<OfBroker<Plain<LogDirectory>>> = {
  broker_id: { type: 'number', of: ({ brokerId }) => brokerId },
  path: { type: 'string', of: ({ path }) => path },
  offline: { type: 'boolean', of: ({ offline }) => offline },
  stalled: { type: 'boolean', of: ({ stalled }) => stalled },
  cordoned: { type: 'boolean', of: ({ cordoned }) => cordoned },
  total_bytes: { type: 'number', of: ({ totalBytes }) => totalBytes },
  free_bytes: { type: 'number', of: ({ freeBytes }) => freeBytes },
  size_bytes: { type: 'number', of: ({ offline, sizeBytes }) => (offline ? undefined : sizeBytes) },
  replica_count: { type: 'number', of: ({ offline, replicaCount }) => (offline ? undefined : replicaCount) },
};

/** Lists the log directories of one broker or, for `brokers/-`, of all brokers that respond. */
export async function listLogDirectories(
  context: GatewayContext,
  request: AdminRequest<typeof BrokerService, 'listLogDirectories'>,
  call: AdminCall,
): AdminResponse<typeof BrokerService, 'listLogDirectories'> {
  const page = await listFromBrokers(
    context,
    {
      collection: 'logDirectories',
      rpc: brokerAdminRpcs.listLogDirectories,
      fields: FIELDS,
      key: ({ path }) => [path],
    },
    request,
    call,
  );
  if (!page.ok) return page;
  const { items, nextPageToken, totalSize, unreachable } = page.value;
  const logDirectories = items.map(({ totalBytes, freeBytes, sizeBytes, ...directory }) => ({
    ...directory,
    ...(totalBytes !== undefined && { totalBytes: BigInt(totalBytes), freeBytes: BigInt(freeBytes ?? 0) }),
    sizeBytes: BigInt(sizeBytes),
  }));
  return success({ logDirectories, nextPageToken, totalSize, unreachable });
}
