import type { Uuid } from '@milena/model';
import { createRaftDriver, type RaftDriver } from '@milena/raft-driver';
import type { World } from '../world';
import { attachControllerServer } from './attach-controller-server';
import { BrokerNode } from './broker-node';
import type { FollowedMetadata, FollowingBroker } from './followed-metadata';
import { NO_SNAPSHOTS } from './storage-settings';

const NODE_IDS = [1, 2, 3];
const CONTROLLER_PORT = 9093;

/** Three `broker,controller` nodes with static voters. The two roles of a node share its process, disk and metadata log. */
export class CombinedNodes {
  readonly voters = NODE_IDS.map((id) => ({ id, endpoint: { host: `broker-${id}`, port: CONTROLLER_PORT } }));
  readonly brokers: readonly BrokerNode[];
  readonly #drivers = new Map<number, RaftDriver>();

  constructor(world: World, clusterId: Uuid, brokerKeys: Readonly<Record<string, string>>) {
    const shared = {
      world,
      clusterId,
      controllers: this.voters.map(({ endpoint }) => endpoint),
      follow: (broker: FollowingBroker) => this.#attachController(broker),
      program: () => ({ keys: brokerKeys }),
      syncLatencyMs: { min: 0.2, max: 3 },
    };
    this.brokers = NODE_IDS.map((nodeId) => new BrokerNode({ ...shared, nodeId }));
  }

  /** Whether a node considers itself the Raft leader. */
  isLeading({ nodeId }: BrokerNode): boolean {
    return this.#drivers.get(nodeId)?.leader().leaderId === nodeId;
  }

  #attachController({ incarnation, nodeId, clusterId, directoryId, dir, onFatal }: FollowingBroker): FollowedMetadata {
    const { platform, network } = incarnation;
    const server = network.server(CONTROLLER_PORT);
    const driver = createRaftDriver({
      ...NO_SNAPSHOTS.driver,
      platform,
      nodeId,
      directoryId,
      clusterId,
      role: 'voter',
      logDir: dir,
      connector: network.connector,
      serviceHost: server,
      voterAccess: undefined,
      staticVoters: this.voters,
      endpoint: { host: `broker-${nodeId}`, port: CONTROLLER_PORT },
      onFatal,
    });
    this.#drivers.set(nodeId, driver);
    const { triggers } = NO_SNAPSHOTS;
    const parts = { incarnation, driver, server, nodeId, clusterId, triggers, onFatal, port: undefined };
    const controller = attachControllerServer(parts);
    return {
      metadataLog: driver,
      async start() {
        await driver.start();
        if (!incarnation.isAlive()) return;
        controller.start();
        server.start();
      },
    };
  }
}
