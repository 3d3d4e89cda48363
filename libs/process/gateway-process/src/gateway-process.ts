import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { newScramCredential } from '@milena/authentication';
import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import { createRequestValidator, GatewayServer, REQUEST_BYTES_MAX } from '@milena/gateway-server';
import { invariant } from '@milena/model';
import { BackgroundTask } from '@milena/platform';
import { createSharedSchemaEngine, SHARED_ENGINE_LIMITS } from '@milena/schema-formats';
import {
  createServicePlatform,
  ApiListeners,
  createNodeAttachment,
  createObserverNode,
  identifyCallers,
  NodeSecurity,
  whyNoQuorum,
  type HttpHandler,
  type RoleOptions,
  type ServiceNode,
} from '@milena/service-process';
import { createAdminConnect } from './admin-connect';
import { serveAdminGrpc } from './admin-grpc';
import { compressPageTokens } from './compress-page-tokens';
import { BrowserSessions } from './console/browser-sessions';
import { ConsoleFiles } from './console/console-files';
import { withConsoleRoutes } from './console/console-routes';
import { externalRegistry } from './external-registry';

/** How often the gateway checks whether it follows a live quorum. */
const HEALTH_INTERVAL_MS = 50;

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
  readonly #channel: ActiveControllerChannel;
  readonly #gateway: GatewayServer;
  readonly #listeners: ApiListeners;
  readonly #readiness: BackgroundTask;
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
    this.#node =
      options.node ??
      createObserverNode({ config, security, platform: createServicePlatform(config, outputs), onFatal });
    this.#attachment = createNodeAttachment(options, this.#node);
    const { platform, connector, metadataLog } = this.#node;
    const { bootstrap } = config.quorum;
    this.#channel = createActiveControllerChannel({ platform, connector, metadataLog, bootstrap });
    this.#gateway = new GatewayServer({
      platform,
      server: config.server,
      validate: createRequestValidator(),
      grpcListener: { port: admin.grpc.port, hasTls: config.security('GRPC').hasTls },
      metadataLog,
      connector,
      controllerChannel: this.#channel,
      bootstrap,
      localNode: options.nodeService,
      audit: security.audit,
      admitChange: security.auditLog.admitChange,
      newScramCredential,
      schemaEngineOf: createSharedSchemaEngine(SHARED_ENGINE_LIMITS),
      externalRegistry: externalRegistry(config.server),
      clusterId: () => this.#node.clusterId(),
    });
    const identify = identifyCallers(this.#gateway, security, 'GRPC');
    const api = { methods: this.#gateway.methods.map(compressPageTokens), streams: this.#gateway.streams };
    this.#listeners = new ApiListeners({
      config,
      outputs,
      endpoints: admin,
      grpc: {
        handshake: security.handshake('GRPC', ['h2']),
        identify,
        admits: undefined,
        maxReceiveBytes: REQUEST_BYTES_MAX,
        startsTraces: true,
      },
      http: { handshake: security.handshake('HTTP'), healthChecks, handle: this.#httpHandler(api, security) },
    });
    this.#readiness = new BackgroundTask(platform, {
      name: 'gateway-readiness',
      intervalMs: HEALTH_INTERVAL_MS,
      run: () => this.#checkReadiness(),
    });
    serveAdminGrpc(this.#listeners.grpc, api, identify);
    this.#reportHealth(false);
  }

  /**
   * Resolves when the ports are bound, without waiting for a controller. The health service reports when the gateway is
   * ready.
   */
  async start(): Promise<void> {
    const bound = await this.#listeners.start();
    if (this.#isStopping) return;
    const { logger } = this.#node.platform;
    logger.info('gateway listening', bound);
    this.#gateway.start();
    this.#attachment?.start();
    // Not awaited: with an unformatted directory, this waits indefinitely for the quorum to report the cluster id.
    if (this.options.node === undefined) void this.#node.metadataLog.start().catch(this.options.onFatal);
    void this.#readiness.runNow();
  }

  /** Whether the gateway follows a live controller quorum. */
  isReady(): boolean {
    return this.#isReady;
  }

  /** Why the gateway is not ready; undefined if it is ready. */
  whyNotReady(): string | undefined {
    if (this.#isReady) return undefined;
    return this.#isStopping ? 'stopping' : whyNoQuorum(this.#node.metadataLog, this.#wasReady);
  }

  /** Lets in-flight calls complete for a limited time, then closes the sockets and the metadata log. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#attachment?.stop();
    this.#isReady = false;
    this.#readiness.close();
    this.#reportHealth(false);
    this.#gateway.endStreams();
    await this.#listeners.stop();
    this.#gateway.stop();
    this.#channel.close();
    if (this.options.node === undefined) await this.#node.metadataLog.stop();
  }

  #httpHandler(api: Pick<GatewayServer, 'methods' | 'streams'>, security: NodeSecurity): HttpHandler {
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

  #checkReadiness(): void {
    const isReady = this.#gateway.isReady();
    if (isReady !== this.#isReady) {
      this.#isReady = isReady;
      this.#wasReady = true;
      this.#reportHealth(isReady);
      this.#node.platform.logger.info(isReady ? 'gateway ready' : 'gateway lost contact with the controller quorum');
    }
  }

  #reportHealth(isServing: boolean): void {
    const { methods, streams } = this.#gateway;
    const services = new Set([...methods, ...streams].map(({ method }) => method.parent.typeName));
    this.#listeners.setServing(services, isServing);
  }
}
