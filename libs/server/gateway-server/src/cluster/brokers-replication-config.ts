import { getReplicationConfigRpc, type ReplicationConfig } from '@milena/cluster-protocol';
import { replicationConfig } from '@milena/config-schema';
import { isActiveBroker, type MetadataImage } from '@milena/metadata';
import type { AdminCall } from '../admin-method';
import type { GatewayContext } from '../gateway-context';

/** Brokers that are queried at once, so that one that hangs does not delay cluster health. */
const BROKERS_QUERIED_MAX = 3;

/** The replication settings of the first active broker that responds; the gateway's own when no broker does. */
export function brokersReplicationConfig(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<ReplicationConfig> {
  const brokers = image.brokers().filter(isActiveBroker).slice(0, BROKERS_QUERIED_MAX);
  return new Promise((resolve, reject) => {
    const queries = brokers.map(async ({ id }) => {
      const response = await context.askBroker(id, getReplicationConfigRpc, {}, call);
      if (response.ok) resolve(response.value);
    });
    Promise.all(queries).then(() => resolve(replicationConfig(context.server)), reject);
  });
}
