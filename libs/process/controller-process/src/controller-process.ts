import { metadataLogConfig, type NodeConfig } from '@milena/config';
import { createControllerServer, znodeWriteLimits, type ControllerServer } from '@milena/controller-server';
import { invariant, MILENA_VERSION, type Endpoint } from '@milena/model';
import { NodeSecurity } from '@milena/node-security';
import type { Platform } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { createRaftDriver, metadataFolder, ownMetaProperties, readBootstrapCheckpoint } from '@milena/raft-driver';
import {
  createGrpcConnector,
  createGrpcServer,
  createHealthService,
  listenErrorText,
  type GrpcServer,
  type HealthService,
} from '@milena/rpc';
import type { ServiceNode } from '@milena/service-process';
import { serveAdminClients, type AdminClients } from './serve-admin-clients';

/** Name under which the health service speaks for all services. */
const WHOLE_SERVER = '';
/** How long calls under way may take to end when the server stops. */
const DRAIN_MS = 200;

/** What a controller process is made from. */
export interface ControllerProcessOptions {
  readonly config: NodeConfig;
  /** That of the process; made from `config` when left out. */
  readonly security?: NodeSecurity;
  readonly outputs: Pick<Platform, 'logger' | 'tracer' | 'meter'>;
  /** Called when the process must end at once, because its state can no longer be trusted. */
  readonly onFatal: (error: unknown) => void;
  /** Set when a broker in this process holds the lock on the same folder. */
  readonly isFolderLocked?: boolean;
}

/** A controller with its sockets and its disk. */
export interface ControllerProcess {
  /** Resolves when it listens and takes part; the health service says when the quorum answers. */
  start(): Promise<void>;
  /** Hands leadership over, then closes log and sockets. */
  stop(): Promise<void>;
  /** Whether it leads a live quorum or follows its leader. */
  isReady(): boolean;
  whyNotReady(): string;
  /** What the other roles of this process share; `start` and `stop` start and stop its metadata log. */
  readonly node: ServiceNode;
}

/** Makes a controller from its configuration; throws UnusableLogFolder when its folder is not formatted or another's. */
export function createControllerProcess(options: ControllerProcessOptions): ControllerProcess {
  const {
    config,
    outputs,
    onFatal,
    isFolderLocked = false,
    security = new NodeSecurity(config, outputs.logger),
  } = options;
  const listener = config.listeners.controller;
  invariant(listener !== undefined, 'a controller has a controller listener', { nodeId: config.nodeId });
  const platform = createNodePlatform(outputs);
  const storage = ownMetaProperties(platform.disk, config.metadataFolder, {
    nodeId: config.nodeId,
    configFile: config.file,
  });
  const connector = createGrpcConnector({ ...outputs, ...security.calling() });
  const health = createHealthService();
  const { requestBytesMax, batchBytesMax } = znodeWriteLimits(config.server);
  const server = createGrpcServer({
    ...listener.bind,
    ...outputs,
    ...security.serving(listener.name),
    health,
    maxReceiveBytes: requestBytesMax,
  });
  const metadataLog = createRaftDriver({
    ...storage,
    platform,
    role: 'voter',
    logFolder: config.metadataFolder,
    locksLogFolder: !isFolderLocked,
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
  const controller = createControllerServer({
    platform,
    nodeId: config.nodeId,
    config: { clusterId: storage.clusterId, server: config.server },
    metadataLog,
    endpoint: listener.advertised,
    bootstrapRecords: readBootstrapCheckpoint(platform.disk, metadataFolder(config.metadataFolder))?.records ?? [],
    connector,
    serviceHost: server,
    onFatal,
  });
  const { clusterId } = storage;
  const node = { platform, connector, metadataLog, clusterId: () => Promise.resolve(clusterId) };
  const adminClients = serveAdminClients({ config, security, clusterId, node, controller, server });
  return new RunningController(node, { server, health, controller, adminClients, bind: listener.bind });
}

interface Parts {
  readonly server: GrpcServer;
  readonly health: HealthService;
  readonly controller: ControllerServer;
  readonly adminClients: AdminClients;
  readonly bind: Endpoint;
}

class RunningController implements ControllerProcess {
  #isStopping = false;

  constructor(
    readonly node: ServiceNode,
    private readonly parts: Parts,
  ) {}

  async start(): Promise<void> {
    const { server, controller, bind } = this.parts;
    await server.start().catch((cause: unknown) => {
      throw new Error(listenErrorText(cause, bind), { cause });
    });
    controller.start();
    if (this.#isStopping) return;
    await this.node.metadataLog.start();
    this.parts.health.setServing(WHOLE_SERVER, () => this.isReady());
  }

  isReady(): boolean {
    return !this.#isStopping && this.node.metadataLog.health() && this.parts.controller.isReady();
  }

  whyNotReady(): string {
    if (this.#isStopping) return 'the controller is stopping';
    const { leaderId, epoch } = this.node.metadataLog.leader();
    if (leaderId === undefined) return `the quorum has no leader in epoch ${epoch}`;
    return `the controller does not hear from the leader ${leaderId} of epoch ${epoch}, or has not caught up with it`;
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    this.parts.health.setServing(WHOLE_SERVER, false);
    this.parts.controller.stop();
    await this.node.metadataLog.stop();
    await this.parts.adminClients.stop(DRAIN_MS);
    await this.parts.server.stop(DRAIN_MS);
  }
}
