import { metadataLogConfig, type NodeConfig } from '@milena/config';
import type { RestartCheck } from '@milena/controller';
import { createControllerServer, znodeWriteLimits, type ControllerServer } from '@milena/controller-server';
import { invariant, MILENA_VERSION, type Endpoint } from '@milena/model';
import { NodeRelay } from '@milena/node-service';
import { createRaftDriver, metadataDir, ownMetaProperties, readBootstrapCheckpoint } from '@milena/raft-driver';
import {
  createGrpcConnector,
  createGrpcServer,
  createHealthService,
  listenErrorText,
  OVERALL_HEALTH,
  type GrpcServer,
  type HealthService,
} from '@milena/rpc';
import {
  createServicePlatform,
  InSyncLatch,
  NodeSecurity,
  type RoleOptions,
  type ServiceNode,
} from '@milena/service-process';
import { zookeeperAccess } from '@milena/zookeeper-controller-server';
import { createPacketConnector } from '@milena/packet-sockets';
import { createMigrationDriver, type MigrationDriver } from '@milena/zookeeper-migration';
import { createQuorumChecks, type QuorumChecks } from './quorum-checks';
import { serveAdminClients, type AdminClients } from './serve-admin-clients';

/** Fits a StartBalance request with 100,000 moves of 45 to 80 bytes each. */
const BALANCE_REQUEST_BYTES_MAX = 8 * 1024 * 1024;

/** How long in-flight calls may take to complete when the server stops. */
const DRAIN_MS = 200;

export interface ControllerProcessOptions extends Omit<RoleOptions, 'node'> {
  /** Set if a broker in this process already holds the lock on the metadata log directory. */
  readonly isDirLocked?: boolean;
}

/**
 * Creates a controller from its configuration. Throws `UnusableLogDirectory` if its metadata log directory is not
 * formatted or belongs to another node.
 */
export function createControllerProcess(options: ControllerProcessOptions): ControllerProcess {
  const { config, outputs, onFatal, security = new NodeSecurity(config, outputs.logger) } = options;
  const listener = config.listeners.controller;
  invariant(listener !== undefined, 'a controller must have a controller listener', { nodeId: config.nodeId });
  const platform = createServicePlatform(config, outputs);
  const storage = ownMetaProperties(platform.disk, config.metadataDir, {
    nodeId: config.nodeId,
    configFile: config.file,
  });
  const connector = createGrpcConnector({ ...platform, ...security.connectorOptions() });
  const health = createHealthService();
  const { requestBytesMax, batchBytesMax } = znodeWriteLimits(config.server);
  const server = createGrpcServer({
    ...listener.bind,
    ...outputs,
    identify: undefined,
    checkHeaders: undefined,
    ...security.serverOptions(listener.name),
    health,
    maxReceiveBytes: Math.max(requestBytesMax, BALANCE_REQUEST_BYTES_MAX),
  });
  const metadataLog = createRaftDriver({
    ...storage,
    platform,
    role: 'voter',
    logDir: config.metadataDir,
    locksLogDir: options.isDirLocked !== true,
    connector,
    serviceHost: server,
    voterAccess: security.voterAccess(listener.name),
    endpoint: listener.advertised,
    staticVoters: config.quorum.voters,
    bootstrapServers: config.quorum.bootstrap,
    autoJoin: config.quorum.autoJoin,
    softwareVersion: MILENA_VERSION,
    settings: config.quorum.settings,
    batchBytesMax,
    ...metadataLogConfig(config.server),
    onFatal,
  });
  const { clusterId } = storage;
  const common = { platform, nodeId: config.nodeId, metadataLog, connector, serviceHost: server, onFatal };
  const controller = createControllerServer({
    ...common,
    config: { clusterId, server: config.server },
    endpoint: listener.advertised,
    bootstrapRecords: readBootstrapCheckpoint(platform.disk, metadataDir(config.metadataDir))?.records ?? [],
  });
  const zookeeper =
    config.zkMigration && zookeeperAccess(config.zkMigration, createPacketConnector(config.zkMigration));
  const migration = createMigrationDriver({ ...common, clusterId, server: config.server, controller, zookeeper });
  const node = { platform, connector, metadataLog, clusterId: () => Promise.resolve(clusterId) };
  const adminClients = serveAdminClients({ ...options, security, clusterId, node, controller, server });
  const relay =
    options.nodeService && new NodeRelay({ node: options.nodeService, timers: platform.timers, host: server });
  const parts = { server, health, relay, controller, migration, adminClients, bind: listener.bind };
  return new ControllerProcess(config, node, parts);
}

interface Parts {
  readonly server: GrpcServer;
  readonly health: HealthService;
  readonly controller: ControllerServer;
  readonly migration: MigrationDriver;
  readonly adminClients: AdminClients;
  readonly relay: NodeRelay | undefined;
  readonly bind: Endpoint;
}

/** A KRaft controller wired to real sockets and disks. */
export class ControllerProcess {
  readonly #checks: QuorumChecks;
  readonly #inSync: InSyncLatch;
  #isStopping = false;

  constructor(
    config: NodeConfig,
    /**
     * The platform, connector and metadata log shared with the other roles of this process. `start` and `stop` also start
     * and stop that metadata log.
     */
    readonly node: ServiceNode,
    private readonly parts: Parts,
  ) {
    this.#checks = createQuorumChecks(config, node);
    this.#inSync = new InSyncLatch(node.platform, () =>
      this.isReady() ? this.#checks.whyNotCaughtUp() : this.whyNotReady(),
    );
  }

  /**
   * Resolves when the controller listens and its Raft node has started. The health service reports when the quorum is
   * available.
   */
  async start(): Promise<void> {
    const { server, controller, migration, bind } = this.parts;
    await server.start().catch((cause: unknown) => {
      throw new Error(listenErrorText(cause, bind), { cause });
    });
    migration.start();
    controller.start();
    if (this.#isStopping) return;
    await this.node.metadataLog.start();
    this.#inSync.start();
    this.parts.health.setServing(OVERALL_HEALTH, () => this.isReady());
  }

  /** Whether the controller leads a live quorum or follows the quorum's leader. */
  isReady(): boolean {
    return !this.#isStopping && this.node.metadataLog.health() && this.parts.controller.isReady();
  }

  whyNotReady(): string {
    if (this.#isStopping) return 'the controller is stopping';
    const { leaderId, epoch, foreignQuorum } = this.node.metadataLog.leader();
    if (foreignQuorum !== undefined) return foreignQuorum;
    if (leaderId === undefined) return `the quorum has no leader in epoch ${epoch}`;
    return `the controller is out of contact with leader ${leaderId} of epoch ${epoch}, or has not caught up with it`;
  }

  /** What the controller is waiting for until it has been a caught-up voter once; then undefined until it stops. */
  whyNotInSync(): string | undefined {
    return this.#inSync.waitsFor;
  }

  /** Checks whether the quorum keeps a majority of caught-up voters if this controller stops now. */
  checkRestart(): Promise<RestartCheck> {
    return this.#checks.checkRestart();
  }

  /** Resigns leadership, then closes the metadata log and the sockets. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#inSync.stop();
    this.#checks.close();
    this.parts.health.setServing(OVERALL_HEALTH, false);
    this.parts.controller.stop();
    await Promise.all([this.parts.migration.stop(), this.node.metadataLog.stop()]);
    await this.parts.adminClients.stop(DRAIN_MS);
    this.parts.relay?.stop();
    await this.parts.server.stop(DRAIN_MS);
  }
}
