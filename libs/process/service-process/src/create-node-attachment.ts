import { NodeAttachment } from '@milena/node-service';
import type { RoleOptions, ServiceNode } from './service-node';

/**
 * Creates the attachment through which gateways reach a gateway or ZooKeeper shim. Returns undefined if the process is
 * also a broker or controller, whose internal listener serves the node service.
 */
export function createNodeAttachment(
  { config, nodeService }: RoleOptions,
  { platform, connector, metadataLog }: ServiceNode,
): NodeAttachment | undefined {
  if (nodeService === undefined || config.roles.broker || config.roles.controller) return undefined;
  const controllers = () => {
    // The leader is still known after all bootstrap controllers have been replaced.
    const leader = metadataLog.leader().endpoint;
    return [...config.quorum.bootstrap, ...(leader === undefined ? [] : [leader])];
  };
  return new NodeAttachment({ node: nodeService, platform, connector, controllers });
}
