// Calls the admin gateway as a dashboard does, over one connection.
import { Agent } from 'node:https';
import type { AdminMethod } from '../../conformance/harness/clients/admin-messages.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { History } from '../history.ts';
import { gatewayFlow, repeatGatewayCalls } from './repeat-gateway-calls.ts';

const NAME = 'dashboard';

/** The flow of history.ts in which these calls are progress. */
export const GATEWAY_FLOW = gatewayFlow(NAME);

/** Calls the gateway until the returned function is called. A finding of the health check counts as a warning. */
export function callGateway(cluster: Cluster, history: History) {
  const agent = new Agent({ keepAlive: true });
  const call = <Method extends AdminMethod>(method: Method) => cluster.callGateway(method, agent);
  return repeatGatewayCalls(history, NAME, async () => {
    await call('TopicService/ListTopics');
    const { health } = await call('ClusterService/GetClusterHealth');
    for (const { code, problem } of health!.findings ?? [])
      history.report('warning', 'cluster health', `${code}: ${problem}`);
  });
}
