import type { ServerConfigLayers } from '@milena/config-schema';
import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import type { BrokerConfig } from './broker-config';

/** Returns the layers of this broker's configuration: static, dynamic cluster-wide default, and dynamic per-broker. */
export function serverConfigLayers(
  image: MetadataImage,
  { nodeId, server }: Pick<BrokerConfig, 'nodeId' | 'server'>,
): ServerConfigLayers {
  const cluster = image.config({ type: 'BROKER', name: '' });
  return { server, cluster, broker: image.config({ type: 'BROKER', name: String(nodeId) }) };
}

/** Whether the delta sets or deletes a dynamic config of this broker or of the cluster-wide broker default. */
export function isServerConfigChanged(
  { changedConfigs }: Pick<MetadataDelta, 'changedConfigs'>,
  nodeId: number,
): boolean {
  return [...changedConfigs].some(({ type, name }) => type === 'BROKER' && (name === '' || name === String(nodeId)));
}
