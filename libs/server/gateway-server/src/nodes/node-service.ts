import {
  adminMethods,
  invalidField,
  listQuery,
  nodeIdIn,
  nodeName,
  type AdminMethod,
  type ListFields,
} from '@milena/admin-api';
import { nodeRpcs, type Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { parseLogLevel, success } from '@milena/model';
import { NodeService } from '@milena/proto/admin/node';
import type { GetDiagnosticsResponse, GetNodeResponse } from '@milena/proto/node/node';
import type { GatewayContext } from '../gateway-context';
import { denialOf } from '../security/denial-of';
import { timestampMessage } from '../timestamp';

/** A broker renders its metrics between other work, which takes seconds if it is busy and has many partitions. */
const DIAGNOSTICS_TIMEOUT_MS = 20_000;

const FIELDS: ListFields<Plain<GetNodeResponse>> = {
  node_id: { type: 'number', of: (node) => node.nodeId },
  roles: { type: 'strings', of: (node) => node.roles },
  version: { type: 'string', of: (node) => node.version },
  host: { type: 'string', of: (node) => node.host },
  hostname: { type: 'string', of: (node) => node.hostname },
  log_level: { type: 'string', of: (node) => node.logLevel },
};

/** The handlers of NodeService, which query the running nodes themselves. */
export function nodeService(context: GatewayContext): readonly AdminMethod[] {
  return adminMethods(NodeService, {
    async listNodes(request, call) {
      const query = listQuery(request, { listing: 'nodes', fields: FIELDS, key: (node) => [node.nodeId] });
      if (!query.ok) return query;
      const metadata = context.metadata();
      if (!metadata.ok) return metadata;
      const { nodes, unreachable } = await context.nodes.list(call);
      const { items, nextPageToken, totalSize } = query.value.page(nodes);
      const unreachableNodes = unreachable.map(({ nodeId, roles }) => ({
        name: nodeName(nodeId),
        nodeId,
        roles: [...roles],
      }));
      const names = unreachableNodes.map(({ name }) => name);
      return success({ nodes: items.map(nodeMessage), nextPageToken, totalSize, unreachable: names, unreachableNodes });
    },
    async getNode({ name }, call) {
      const id = nodeIdIn(name);
      const node = await context.nodes.call(id, nodeRpcs.getNode, {}, call);
      return node.ok ? success({ node: nodeMessage(node.value) }) : node;
    },
    async getNodeDiagnostics({ name }, call) {
      const id = nodeIdIn(name);
      const diagnostics = await context.nodes.call(id, nodeRpcs.getDiagnostics, {}, call, DIAGNOSTICS_TIMEOUT_MS);
      return diagnostics.ok ? success(diagnosticsMessage(diagnostics.value)) : diagnostics;
    },
    async setLogLevel(request, call) {
      const id = nodeIdIn(request.name);
      const logLevel = parseLogLevel(request.logLevel);
      if (logLevel === undefined)
        return invalidField('log_level', 'must be "debug", "info", "warn" or "error"', 'INVALID_CONFIG');
      const metadata = context.metadata();
      // Kafka requires CLUSTER_ACTION to change the loggers of a node that is reached only on its controller listener.
      const denial =
        metadata.ok && isOnlyController(metadata.value.image, id)
          ? denialOf(call, 'change the log level of a controller', ['CLUSTER_ACTION', 'CLUSTER'])
          : undefined;
      if (denial !== undefined) return denial;
      if (request.validateOnly) {
        const node = await context.nodes.call(id, nodeRpcs.getNode, {}, call);
        return node.ok ? success({ previousLogLevel: node.value.logLevel }) : node;
      }
      return context.nodes.call(id, nodeRpcs.setLogLevel, { logLevel, principal: call.principal }, call);
    },
  });
}

function isOnlyController(image: MetadataImage, nodeId: number): boolean {
  return image.broker(nodeId) === undefined && image.controllers().some(({ id }) => id === nodeId);
}

function nodeMessage({ startTimeMs, roles, supervisedIds, ...node }: Plain<GetNodeResponse>) {
  return {
    ...node,
    name: nodeName(node.nodeId),
    roles: [...roles],
    supervisedIds: [...supervisedIds],
    startTime: timestampMessage(startTimeMs),
  };
}

function diagnosticsMessage({ configs, metrics, omittedMetrics, warnings }: Plain<GetDiagnosticsResponse>) {
  return {
    configs: configs.map(({ value, ...config }) => ({ ...config, ...(value !== undefined && { value }) })),
    metrics,
    omittedMetrics: [...omittedMetrics],
    warnings: warnings.map(({ timeMs, occurrence, level, ...line }) => ({
      ...line,
      logLevel: level,
      time: timestampMessage(timeMs),
      occurrence: BigInt(occurrence),
    })),
  };
}
