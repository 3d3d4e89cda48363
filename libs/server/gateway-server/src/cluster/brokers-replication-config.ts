import { getReplicationConfigRpc, type ReplicationConfig } from '@milena/cluster-protocol';
import { replicationConfig } from '@milena/config-schema';
import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import type { AdminCall } from '../admin-method';
import type { GatewayContext } from '../gateway-context';

/** Maximum number of brokers that are queried in parallel, so that one that hangs does not delay the health report. */
const BROKERS_QUERIED_MAX = 3;

/** Returns the replication settings of the first active broker that responds, or the gateway's own if none does. */
export function brokersReplicationConfig(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<ReplicationConfig> {
  const brokers = image.brokers().filter(isActiveBroker).slice(0, BROKERS_QUERIED_MAX);
  return new Promise((resolve, reject) => {
    const queries = brokers.map(async ({ id }) => {
      const response = await context.callBroker(id, getReplicationConfigRpc, {}, call);
      if (response.ok) resolve(response.value);
    });
    Promise.all(queries).then(() => resolve(replicationConfig(context.server)), reject);
  });
}
