import type { NodeConfig } from '@milena/config';
import { invariant } from '@milena/model';
import type { Platform, ServiceHost } from '@milena/platform';
import { ownMetaProperties, type MetaProperties } from '@milena/raft-driver';
import { createGrpcConnector } from '@milena/rpc';
import { createServicePlatform, formatObserverStorage } from '@milena/service-process';
import {
  createZookeeperNode,
  zookeeperAccess,
  type ZookeeperAccess,
  type ZookeeperNode,
} from '@milena/zookeeper-controller-server';
import { createPacketConnector } from '@milena/packet-sockets';
import { brokerListeners } from './broker-listeners';
import type { FollowedMetadata, MetadataSource, MetadataSourceOptions } from './metadata-source';
import { ZookeeperBootstrap } from './zookeeper-bootstrap';

/**
 * The metadata source for ZooKeeper mode: metadata comes from the broker that is the controller. A new log directory is
 * formatted with the cluster id stored in ZooKeeper.
 */
export class ZookeeperMetadata implements MetadataSource {
  readonly platform: Platform;
  readonly connector: ReturnType<typeof createGrpcConnector>;
  readonly #config: NodeConfig;
  readonly #zookeeper: ZookeeperAccess;
  readonly #bootstrap: ZookeeperBootstrap;
  #node: ZookeeperNode | undefined;

  /** Throws if `zookeeper.connect` is invalid. */
  constructor(private readonly options: MetadataSourceOptions) {
    const { config, outputs } = options;
    invariant(config.zookeeper !== undefined, 'a broker in ZooKeeper mode must have a ZooKeeper configuration', {
      nodeId: config.nodeId,
    });
    this.platform = createServicePlatform(config, outputs);
    this.connector = createGrpcConnector({ ...this.platform, ...options.security.connectorOptions() });
    this.#config = config;
    this.#zookeeper = zookeeperAccess(config.zookeeper, createPacketConnector(config.zookeeper));
    this.#bootstrap = new ZookeeperBootstrap(this.#zookeeper, this.platform);
  }

  async storage(): Promise<MetaProperties | undefined> {
    const { platform } = this;
    const { nodeId, metadataDir, file: configFile } = this.#config;
    const clusterId = await this.#bootstrap.clusterId();
    if (clusterId === undefined) return undefined;
    await this.#bootstrap.checkMigration(this.#config.zkMigration !== undefined);
    await formatObserverStorage(platform, this.#config, clusterId);
    const meta = ownMetaProperties(platform.disk, metadataDir, { nodeId, configFile });
    // The directories of another cluster say nothing about this one.
    const isOwn = meta.clusterId === clusterId;
    return isOwn && !(await this.#bootstrap.recordKeyHash(this.#config.dataDirs)) ? undefined : meta;
  }

  follow({ clusterId }: MetaProperties, serviceHost: ServiceHost): FollowedMetadata {
    const { nodeId, server, rack, listeners, zkMigration, quorum } = this.#config;
    this.#node = createZookeeperNode({
      platform: this.platform,
      connector: this.connector,
      nodeId,
      clusterId,
      zookeeper: this.#zookeeper,
      listeners: brokerListeners(listeners),
      ...(rack === undefined ? {} : { rack }),
      ...(zkMigration === undefined ? {} : { quorum: quorum.bootstrap }),
      server,
      serviceHost,
      onFatal: this.options.onFatal,
    });
    return this.#node;
  }

  /** Does nothing: the ZooKeeper node starts when the broker registers. */
  start(): Promise<void> {
    return Promise.resolve();
  }

  async stop(): Promise<void> {
    await this.#bootstrap.close();
    await this.#node?.stop();
  }
}
