import { createHash } from 'node:crypto';
import { nodeRpcs } from '@milena/cluster-protocol';
import { ConnectionAdmission } from '@milena/connection-admission';
import {
  createActiveControllerChannel,
  type ActiveControllerChannel,
  type CallSeries,
} from '@milena/controller-client';
import { invariant, success, type Endpoint } from '@milena/model';
import { snapshotTriggers } from '@milena/raft-driver';
import {
  createGrpcServer,
  createHealthService,
  listenErrorText,
  OVERALL_HEALTH,
  type GrpcServer,
  type HealthService,
} from '@milena/rpc';
import {
  createServicePlatform,
  createNodeAttachment,
  createObserverNode,
  NodeSecurity,
  type RoleOptions,
  type ServiceNode,
} from '@milena/service-process';
import { fourLetterWord } from '@milena/zookeeper';
import { ZookeeperListener, type ClientSocket } from '@milena/zookeeper-sockets';
import { streamingZnodeWrites, ZookeeperServer } from '@milena/zookeeper-server';
import { serverRole } from './server-role';
import { clientLimits, shimSettings } from './shim-settings';
/** Time allowed at shutdown for in-flight health checks to complete. */
const DRAIN_MS = 200;

/** A ZooKeeper shim with its listeners and its replica of the metadata log. */
export class ZookeeperProcess {
  readonly whyNotInSync = undefined;
  readonly checkRestart = undefined;
  readonly #node: ServiceNode;
  readonly #attachment: ReturnType<typeof createNodeAttachment>;
  readonly #channel: ActiveControllerChannel & CallSeries;
  readonly #health: HealthService;
  readonly #grpc: GrpcServer;
  readonly #server: ZookeeperServer;
  readonly #ports: readonly { readonly endpoint: Endpoint; readonly listener: ZookeeperListener }[];
  #isStopping = false;

  /**
   * Creates a ZooKeeper shim from its configuration. Throws `UnusableLogDirectory` if its log directory belongs to another
   * node.
   */
  constructor(private readonly options: RoleOptions) {
    const { config, outputs, onFatal, security = new NodeSecurity(config, outputs.logger) } = options;
    const endpoints = config.endpoints.zookeeper;
    invariant(endpoints !== undefined, 'a shim must have listeners', { nodeId: config.nodeId });
    this.#node =
      options.node ??
      createObserverNode({ config, security, platform: createServicePlatform(config, outputs), onFatal });
    this.#attachment = createNodeAttachment(options, this.#node);
    const { platform, connector, metadataLog } = this.#node;
    this.#channel = createActiveControllerChannel({
      platform,
      connector: streamingZnodeWrites(connector, platform),
      metadataLog,
      bootstrap: config.quorum.bootstrap,
    });
    this.#health = createHealthService();
    this.#grpc = createGrpcServer({
      ...endpoints.grpc,
      ...outputs,
      handshake: security.handshake('GRPC', ['h2']),
      health: this.#health,
      admits: undefined,
      admitsConnection: undefined,
      identify: undefined,
      checkHeaders: undefined,
    });
    const settings = shimSettings(config);
    this.#server = new ZookeeperServer({
      platform,
      settings,
      metadataLog,
      snapshotTriggers: snapshotTriggers(config.server),
      controllerChannel: this.#channel,
      sha1: (bytes) => createHash('sha1').update(bytes).digest(),
      role: () =>
        serverRole(metadataLog.describe(), {
          nodeId: config.nodeId,
          isController: config.roles.controller,
          syncedSinceMs: platform.clock.wallMs() - settings.staleReadsMs,
        }),
      onFollowing: (isFollowing) => this.#health.setServing(OVERALL_HEALTH, isFollowing),
    });
    options.nodeService?.handle(nodeRpcs.listShimClients, ({ sessions }) =>
      success({ addresses: this.#server.clientAddresses(sessions) }),
    );
    options.nodeService?.handle(nodeRpcs.listShimWatches, (query) => this.#server.listWatches(query));
    const admission = new ConnectionAdmission({
      listener: 'ZOOKEEPER',
      limits: clientLimits(config),
      ...platform,
      ipThrottleMs: () => 0,
    });
    platform.meter.gauge('zookeeper_server_connections', 'Open ZooKeeper connections.', () => admission.openCount);
    const ports = Object.entries({ ZOOKEEPER: endpoints.client, ZOOKEEPER_SECURE: endpoints.secureClient });
    this.#ports = ports.flatMap(([name, endpoint]) =>
      endpoint === undefined
        ? []
        : [{ endpoint, listener: this.#createListener(name, endpoint, { security, admission }) }],
    );
  }

  /** Resolves once the shim is listening, even if no controller is reachable. The health service reports readiness. */
  async start(): Promise<void> {
    const { endpoints } = this.options.config;
    await this.#grpc.start().catch((cause: unknown) => {
      throw new Error(listenErrorText(cause, endpoints.zookeeper?.grpc ?? { host: '', port: 0 }), { cause });
    });
    if (this.#isStopping) return;
    for (const { endpoint, listener } of this.#ports) {
      await listener.start().catch((cause: unknown) => {
        throw new Error(listenErrorText(cause, endpoint), { cause });
      });
      if (this.#isStopping) return;
    }
    void this.#node.clusterId().then((clusterId) => {
      if (!this.#isStopping) this.#server.start(clusterId);
    });
    this.#attachment?.start();
    // Not awaited: with a new log directory, startup waits indefinitely for the quorum to supply the cluster id.
    if (this.options.node === undefined) void this.#node.metadataLog.start().catch(this.options.onFatal);
  }

  /** Whether the shim is following a live quorum, so that clients read current data. */
  isReady(): boolean {
    return !this.#isStopping && this.#server.isFollowing();
  }

  /** Returns the reason why the shim is not ready, or undefined if it is ready. */
  whyNotReady(): string | undefined {
    if (this.#isStopping) return 'stopping';
    return this.#node.metadataLog.leader().foreignQuorum ?? this.#server.whyNotFollowing();
  }

  /** Closes the client connections, the metadata log and the listeners. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#attachment?.stop();
    this.#health.setServing(OVERALL_HEALTH, false);
    this.#server.stop();
    await Promise.all(this.#ports.map(({ listener }) => listener.stop()));
    if (this.options.node === undefined) await this.#node.metadataLog.stop();
    this.#channel.close();
    await this.#grpc.stop(DRAIN_MS);
  }

  #createListener(
    name: string,
    endpoint: Endpoint,
    { security, admission }: { readonly security: NodeSecurity; readonly admission: ConnectionAdmission },
  ): ZookeeperListener {
    const { config } = this.options;
    const { logger, meter } = this.#node.platform;
    const sasl = security.saslAuthenticator(name);
    const logins = sasl && {
      isRequired: config.server.boolean('zookeeper.session.require.client.sasl.auth'),
      begin: (remoteAddress: string) => sasl.beginDigest(remoteAddress),
    };
    const loginsOf = (socket: ClientSocket): typeof logins =>
      logins && {
        ...logins,
        begin: (remoteAddress) => {
          const exchange = logins.begin(remoteAddress);
          return async (token) => {
            const step = await exchange(token);
            if (!('rejection' in step) && step.proven !== undefined) socket.authenticate();
            return step;
          };
        },
      };
    return new ZookeeperListener({
      ...endpoint,
      handshake: security.handshake(name),
      handler: {
        accept: (socket) => this.#server.accept(socket, loginsOf(socket)),
        runFourLetterWord: (word, client) => this.#server.runFourLetterWord(word, logins, client),
        limitExceeded: (limit, client) => this.#server.rejections.log(limit, { client }),
        parseFourLetterWord: fourLetterWord,
      },
      limits: { packetBytesMax: config.server.number('zookeeper.jute.maxbuffer') },
      admission,
      requiresSasl: logins?.isRequired === true,
      logger,
      meter,
    });
  }
}
