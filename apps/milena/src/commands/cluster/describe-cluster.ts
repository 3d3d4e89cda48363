import type { GatewayOptions } from '@milena/cli-runtime';
import { printMessage, withGateway } from '@milena/cli-runtime/gateway';
import { ClusterSchema, ClusterService } from '@milena/proto/admin/cluster';

/** `milena cluster describe`. */
export async function describeCluster(options: GatewayOptions): Promise<void> {
  const { cluster } = await withGateway(options, (gateway) => gateway.client(ClusterService).getCluster({}));
  if (cluster !== undefined) await printMessage(options.output, ClusterSchema, cluster);
}
