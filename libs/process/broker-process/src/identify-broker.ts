import { withNodeId, type NodeConfig } from '@milena/config';
import { NO_NODE } from '@milena/model';
import { noMeter, noTracer, type Logger } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { readMetaProperties } from '@milena/raft-driver';
import { zookeeperAccess } from '@milena/zookeeper-controller-server';
import { createPacketConnector } from '@milena/packet-sockets';
import { ZookeeperBootstrap } from './zookeeper-bootstrap';

/**
 * Assigns an id to a broker in ZooKeeper mode that has none configured: the id in its meta.properties, or else a new
 * one generated in ZooKeeper, which is persisted at the first start. Throws `UnusableLogDirectory` if meta.properties is
 * corrupt.
 */
export async function identifyBroker(config: NodeConfig, logger: Logger): Promise<NodeConfig> {
  const { nodeId, zookeeper, metadataDir, server } = config;
  if (nodeId !== NO_NODE || zookeeper === undefined) return config;
  const platform = createNodePlatform({ logger, tracer: noTracer, meter: noMeter });
  const known = readMetaProperties(platform.disk, metadataDir);
  if (known !== undefined) return withNodeId(config, known.nodeId);
  const introduction = new ZookeeperBootstrap(zookeeperAccess(zookeeper, createPacketConnector(zookeeper)), platform);
  await introduction.clusterId();
  const id = await introduction.newBrokerId(server.number('reserved.broker.max.id'));
  if (id === undefined) return config;
  logger.info('generated a broker id in ZooKeeper', { id });
  return withNodeId(config, id);
}
