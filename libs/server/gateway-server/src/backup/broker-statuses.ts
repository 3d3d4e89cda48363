import type { AdminCall } from '@milena/admin-api';
import type { Plain, Rpc } from '@milena/cluster-protocol';
import { success, type Result } from '@milena/model';
import type { BackupStatus, GetBackupStatusRequest } from '@milena/proto/broker/broker_backup';
import type { GatewayContext } from '../gateway-context';
import { tieredBrokerIds } from './tiered-broker-ids';

interface WithStatus {
  readonly status: Plain<BackupStatus>;
}

/** The state of one broker's part of the backup, or why the broker has not reported it. */
export interface BrokerStatus {
  readonly brokerId: number;
  readonly response: Result<WithStatus>;
}

/** Calls the unfenced brokers that have tiered storage, of which there is at least one. The result is in order of id. */
export async function brokerStatuses<Response extends WithStatus>(
  context: GatewayContext,
  rpc: Rpc<Plain<GetBackupStatusRequest>, Response>,
  call: AdminCall,
  timeoutMs?: number,
): Promise<Result<readonly BrokerStatus[]>> {
  const ids = tieredBrokerIds(context);
  if (!ids.ok) return ids;
  const statuses = ids.value.map(async (id) => ({
    brokerId: id,
    response: await context.callBroker(id, rpc, {}, call, timeoutMs),
  }));
  return success(await Promise.all(statuses));
}
