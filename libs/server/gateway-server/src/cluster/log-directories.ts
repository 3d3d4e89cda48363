import { listLogDirectoriesRpc, type BrokerLogDirectory } from '@milena/cluster-protocol';
import { success } from '@milena/model';
import type { BrokerService } from '@milena/proto';
import type { AdminCall, AdminRequest, AdminResponse } from '../admin-method';
import type { GatewayContext } from '../gateway-context';
import type { ListFields } from '../lists/list-query';
import { listFromBrokers, type OfBroker } from './list-from-brokers';

const FIELDS: ListFields<OfBroker<BrokerLogDirectory>> = {
  broker_id: { type: 'number', of: ({ brokerId }) => brokerId },
  path: { type: 'string', of: ({ path }) => path },
  offline: { type: 'boolean', of: ({ offline }) => offline },
  cordoned: { type: 'boolean', of: ({ cordoned }) => cordoned },
  total_bytes: { type: 'number', of: ({ space }) => space?.totalBytes },
  free_bytes: { type: 'number', of: ({ space }) => space?.freeBytes },
  size_bytes: { type: 'number', of: ({ sizeBytes }) => sizeBytes },
  replica_count: { type: 'number', of: ({ replicaCount }) => replicaCount },
};

/** Lists the log directories of one broker or, for `brokers/-`, of all brokers that respond. */
export async function listLogDirectories(
  context: GatewayContext,
  request: AdminRequest<typeof BrokerService, 'listLogDirectories'>,
  call: AdminCall,
): AdminResponse<typeof BrokerService, 'listLogDirectories'> {
  const page = await listFromBrokers(
    context,
    { collection: 'logDirectories', rpc: listLogDirectoriesRpc, fields: FIELDS, key: ({ path }) => [path] },
    request,
    call,
  );
  if (!page.ok) return page;
  const { items, nextPageToken, unreachable } = page.value;
  const logDirectories = items.map(({ space, sizeBytes, ...directory }) => ({
    ...directory,
    ...(space && { totalBytes: BigInt(space.totalBytes), freeBytes: BigInt(space.freeBytes) }),
    sizeBytes: BigInt(sizeBytes),
  }));
  return success({ logDirectories, nextPageToken, unreachable });
}
