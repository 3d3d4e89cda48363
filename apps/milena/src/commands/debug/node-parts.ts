import { allPages, messageJson, type GatewayClient } from '@milena/cli-runtime/gateway';
import { NodeSchema, NodeService } from '@milena/proto/admin/node';
import { jsonFile, type BundlePart, type Collected } from './bundle-part';

/** Lists the nodes, and returns one part of a debug bundle for each, also for a node that did not respond. */
export async function nodeParts(gateway: GatewayClient): Promise<readonly BundlePart[]> {
  const pages = await allPages((page) => gateway.client(NodeService).listNodes(page));
  const running = pages.flatMap(({ nodes }) => nodes);
  const unreachable = new Set(pages.flatMap((page) => page.unreachable));
  const identities = jsonFile(running.map((node) => messageJson(NodeSchema, node)));
  // An unreachable node is tried again, which also gives the reason.
  const names = new Set([...running.map(({ name }) => name), ...unreachable]);
  return [
    { name: 'nodes.json', collect: () => Promise.resolve({ files: { 'nodes.json': identities } }) },
    // The names become paths in the archive, so they must not be trusted.
    ...[...names]
      .filter((name) => /^nodes\/\d{1,10}$/.test(name))
      .map((name) => ({ name, collect: () => nodeFiles(gateway, name) })),
  ];
}

async function nodeFiles(gateway: GatewayClient, name: string): Promise<Collected> {
  const response = await gateway.client(NodeService).getNodeDiagnostics({ name });
  const { configs, warnings } = messageJson(NodeService.method.getNodeDiagnostics.output, response);
  const { metrics, omittedMetrics } = response;
  return {
    files: {
      [`${name}/config.json`]: jsonFile(configs),
      [`${name}/warnings.json`]: jsonFile(warnings),
      [`${name}/metrics.txt`]: metrics,
    },
    omitted: omittedMetrics.length === 0 ? undefined : `these metrics are too large: ${omittedMetrics.join(', ')}`,
  };
}
