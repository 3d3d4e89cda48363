import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { AllowedHosts, newScramCredential } from '@milena/authentication';
import { withoutDynamicConfigs } from '@milena/config-schema';
import { admissionLimits, ConnectionAdmission } from '@milena/connection-admission';
import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import { GatewayServer, REQUEST_BYTES_MAX } from '@milena/gateway-server';
import { endpointText, invariant, type Endpoint } from '@milena/model';
import type { Timer } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import {
  createGrpcServer,
  createHealthService,
  listenErrorText,
  OVERALL_HEALTH,
  type GrpcServer,
  type HealthService,
} from '@milena/rpc';
import {
  createNodeAttachment,
  createObserverNode,
  NodeSecurity,
  type RoleOptions,
  type ServiceNode,
} from '@milena/service-process';
import { createAdminConnect, type ConnectHandler } from './admin-connect';
import { serveAdminGrpc } from './admin-grpc';
import { createAdminHttpServer, type AdminHttpServer } from './admin-http-server';
import { compressPageTokens } from './compress-page-tokens';
import { BrowserSessions } from './console/browser-sessions';
import { ConsoleFiles } from './console/console-files';
import { withConsoleRoutes } from './console/console-routes';
import { identifyCallers } from './identify-callers';

/** How often the gateway checks whether it follows a live quorum. */
const HEALTH_INTERVAL_MS = 50;
/** How long in-flight calls may take to complete when the gateway stops. */
const DRAIN_MS = 300;
/** Upper limit on the connections of each listener, even if `max.connections` is higher. */
const CONNECTIONS_MAX = { GRPC: 10_000, HTTP: 1_000 };

export interface GatewayProcessOptions extends RoleOptions {
  /** Serves `/healthz` and `/readyz` on the HTTP listener. */
  readonly healthChecks: ((request: IncomingMessage, response: ServerResponse) => boolean) | undefined;
  /** Directory of the built web console. Default: `console` next to the bundle. */
  readonly consoleDirectory?: string;
}

/** An admin gateway wired to real sockets and to its own replica of the metadata log. */
export class GatewayProcess {
  readonly whyNotInSync = undefined;
  readonly checkRestart = undefined;
  readonly #node: ServiceNode;
  readonly #attachment: ReturnType<typeof createNodeAttachment>;
  readonly #endpoints: { readonly grpc: Endpoint; readonly http: Endpoint };
  readonly #channel: ActiveControllerChannel;
  readonly #gateway: GatewayServer;
  readonly #health: HealthService;
  readonly #grpc: GrpcServer;
  readonly #http: AdminHttpServer;
  #timer: Timer | undefined;
  #isReady = false;
  #wasReady = false;
  #isStopping = false;

  /**
   * Creates a gateway from its configuration. Throws `UnusableLogDirectory` if its metadata log directory belongs to another
   * node.
   */
  constructor(private readonly options: GatewayProcessOptions) {
    const {
      config,
      outputs,
      onFatal,
      healthChecks = () => false,
      security = new NodeSecurity(config, outputs.logger),
    } = options;
    const { admin } = config.endpoints;
    invariant(admin !== undefined, 'a gateway must have admin listeners', { nodeId: config.nodeId });
    this.#endpoints = admin;
    this.#node =
      options.node ?? createObserverNode({ config, security, platform: createNodePlatform(outputs), onFatal });
    this.#attachment = createNodeAttachment(options, this.#node);
    const { platform, connector, metadataLog } = this.#node;
    const { bootstrap } = config.quorum;
    this.#channel = createActiveControllerChannel({ platform, connector, metadataLog, bootstrap });
    this.#gateway = new GatewayServer({
      platform,
      server: config.server,
      grpcListener: { port: admin.grpc.port, hasTls: config.security('GRPC').hasTls },
      metadataLog,
      connector,
      controllerChannel: this.#channel,
      bootstrap,
      localNode: options.nodeService,
      audit: security.audit,
      admitChange: security.auditLog.admitChange,
      newScramCredential,
      clusterId: () => this.#node.clusterId(),
    });
    const hosts = { grpc: new AllowedHosts(config, 'GRPC'), http: new AllowedHosts(config, 'HTTP') };
    this.#health = createHealthService();
    const admission = (listener: keyof typeof CONNECTIONS_MAX): ConnectionAdmission =>
      new ConnectionAdmission({
        listener,
        limits: admissionLimits(withoutDynamicConfigs(config.server), CONNECTIONS_MAX[listener]),
        ...outputs,
        ipThrottleMs: () => 0,
      });
    const identifyGrpc = identifyCallers(this.#gateway, security, 'GRPC');
    this.#grpc = createGrpcServer({
      ...admin.grpc,
      ...outputs,
      handshake: security.handshake('GRPC', ['h2']),
      admission: admission('GRPC'),
      identify: identifyGrpc,
      checkHeaders: (headers) => hosts.grpc.rejection(headers),
      maxReceiveBytes: REQUEST_BYTES_MAX,
      startsTraces: true,
      health: this.#health,
      admits: undefined,
      admitsConnection: undefined,
    });
    const api = { methods: this.#gateway.methods.map(compressPageTokens), streams: this.#gateway.streams };
    serveAdminGrpc(this.#grpc, api, identifyGrpc);
    this.#http = createAdminHttpServer({
      ...admin.http,
      reject: (request, response) => hosts.http.reject(request, response),
      healthChecks,
      handle: this.#httpHandler(api, security),
      handshake: security.handshake('HTTP'),
      admission: admission('HTTP'),
      logger: outputs.logger,
    });
    this.#reportHealth(false);
  }

  /**
   * Resolves when the ports are bound, without waiting for a controller. The health service reports when the gateway is
   * ready.
   */
  async start(): Promise<void> {
    const { grpc, http } = this.#endpoints;
    const bound = {
      grpc: endpointText(await this.#grpc.start().catch((cause: unknown) => cannotListen(cause, grpc))),
      http: endpointText(await this.#http.start().catch((cause: unknown) => cannotListen(cause, http))),
    };
    if (this.#isStopping) return;
    const { logger } = this.#node.platform;
    logger.info('gateway listening', bound);
    this.#gateway.start();
    this.#attachment?.start();
    // Not awaited: with an unformatted directory, this waits indefinitely for the quorum to report the cluster id.
    if (this.options.node === undefined) void this.#node.metadataLog.start().catch(this.options.onFatal);
    this.#watchReadiness();
  }

  /** Whether the gateway follows a live controller quorum. */
  isReady(): boolean {
    return this.#isReady;
  }

  /** Why the gateway is not ready; undefined if it is ready. */
  whyNotReady(): string | undefined {
    if (this.#isReady) return undefined;
    if (this.#isStopping) return 'stopping';
    const { leaderId, foreignQuorum } = this.#node.metadataLog.leader();
    if (foreignQuorum !== undefined) return foreignQuorum;
    if (this.#wasReady) return 'no active controller is responding';
    return leaderId === undefined ? 'no active controller is known' : 'catching up with the metadata log';
  }

  /** Lets in-flight calls complete for a limited time, then closes the sockets and the metadata log. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#attachment?.stop();
    this.#isReady = false;
    this.#timer?.cancel();
    this.#reportHealth(false);
    this.#gateway.endStreams();
    await Promise.all([this.#grpc.stop(DRAIN_MS), this.#http.stop(DRAIN_MS)]);
    this.#gateway.stop();
    this.#channel.close();
    if (this.options.node === undefined) await this.#node.metadataLog.stop();
  }

  #httpHandler(api: Pick<GatewayServer, 'methods' | 'streams'>, security: NodeSecurity): ConnectHandler {
    const { config, outputs, consoleDirectory = join(__dirname, 'console') } = this.options;
    const gateway = this.#gateway;
    const { clock, meter } = this.#node.platform;
    return withConsoleRoutes(createAdminConnect(api, identifyCallers(gateway, security, 'HTTP'), outputs), {
      gateway,
      sasl: security.saslAuthenticator('HTTP'),
      sessions: new BrowserSessions({ server: config.server, image: () => gateway.image(), clock, meter }),
      files: new ConsoleFiles(consoleDirectory, outputs.logger),
    });
  }

  #watchReadiness(): void {
    if (this.#isStopping) return;
    const isReady = this.#gateway.isReady();
    if (isReady !== this.#isReady) {
      this.#isReady = isReady;
      this.#wasReady = true;
      this.#reportHealth(isReady);
      this.#node.platform.logger.info(isReady ? 'gateway ready' : 'gateway lost contact with the controller quorum');
    }
    this.#timer = this.#node.platform.timers.after(HEALTH_INTERVAL_MS, () => this.#watchReadiness());
  }

  #reportHealth(isServing: boolean): void {
    const { methods, streams } = this.#gateway;
    const services = new Set([...methods, ...streams].map(({ method }) => method.parent.typeName));
    for (const service of [OVERALL_HEALTH, ...services]) this.#health.setServing(service, isServing);
  }
}

function cannotListen(cause: unknown, endpoint: Endpoint): never {
  throw new Error(listenErrorText(cause, endpoint), { cause });
}
