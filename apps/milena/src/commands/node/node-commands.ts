import { printObject, type GatewayOptions } from '@milena/cli-runtime';
import { printMessage, printMessages, withGateway } from '@milena/cli-runtime/gateway';
import { NodeSchema, NodeService } from '@milena/proto/admin/node';
import type { ListOptions } from '../list-options';
import { listRows } from '../list-rows';
import { timeCell } from '../time-cell';

/** `milena node list`. */
export async function listNodes(options: ListOptions): Promise<void> {
  const nodes = await withGateway(options, (gateway) =>
    listRows(
      options,
      (page) => gateway.client(NodeService).listNodes(page),
      (page) => page.nodes,
    ),
  );
  await printMessages(options.output, NodeSchema, nodes, [
    { heading: 'NODE', cell: ({ nodeId }) => nodeId },
    { heading: 'ROLES', cell: ({ roles }) => roles.join() },
    { heading: 'HOST', cell: ({ host }) => host },
    { heading: 'VERSION', cell: ({ version }) => version },
    { heading: 'STARTED', cell: ({ startTime }) => timeCell(startTime) },
    { heading: 'LOG LEVEL', cell: ({ logLevel }) => logLevel },
  ]);
}

/** `milena node describe <node>`. */
export async function describeNode(id: number, options: GatewayOptions): Promise<void> {
  const { node } = await withGateway(options, (gateway) =>
    gateway.client(NodeService).getNode({ name: `nodes/${id}` }),
  );
  if (node !== undefined) await printMessage(options.output, NodeSchema, node);
}

/** `milena node set-log-level <node> <level>`. */
export async function setLogLevel(nodeId: number, logLevel: string, options: GatewayOptions): Promise<void> {
  const { previousLogLevel } = await withGateway(options, (gateway) =>
    gateway.client(NodeService).setLogLevel({ name: `nodes/${nodeId}`, logLevel }),
  );
  await printObject(options.output, { nodeId, previousLogLevel, logLevel: logLevel.toLowerCase() });
}
