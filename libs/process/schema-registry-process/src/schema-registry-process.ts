import type { IncomingMessage, ServerResponse } from 'node:http';
import type { KafkaClient } from '@milena/kafka-client';
import { endpointText, invariant } from '@milena/model';
import { BackgroundTask } from '@milena/platform';
import { SchemaService } from '@milena/proto/admin/schema';
import { serveGrpc, type SchemaRegistryServer } from '@milena/schema-registry-server';
import {
  createServicePlatform,
  ApiListeners,
  createNodeAttachment,
  createObserverNode,
  identifyCallers,
  NodeSecurity,
  type RoleOptions,
  type ServiceNode,
} from '@milena/service-process';
import { createBrokerClient } from './broker-client';
import { createRegistryServer } from './create-registry-server';
import { FollowedMetadata } from './followed-metadata';
import { identifyGrpcCallers } from './identify-grpc-callers';
import { RestListener } from './rest-listener';

/** How often a starting registry checks whether it is ready. */
const READINESS_INTERVAL_MS = 20;
/** How many requests of the largest size fit into the memory for bodies. */
const BUFFERED_REQUESTS = 32;

export interface SchemaRegistryProcessOptions extends RoleOptions {
  /** Serves `/healthz` and `/readyz` on the HTTP listener. */
  readonly healthChecks: (request: IncomingMessage, response: ServerResponse) => boolean;
}

/** A schema registry wired to real sockets, to its own replica of the metadata log, and to the brokers. */
export class SchemaRegistryProcess {
  readonly whyNotInSync = undefined;
  readonly checkRestart = undefined;
  readonly #node: ServiceNode;
  readonly #attachment: ReturnType<typeof createNodeAttachment>;
  readonly #metadata: FollowedMetadata;
  readonly #client: KafkaClient;
  readonly #server: SchemaRegistryServer;
  readonly #listeners: ApiListeners;
  readonly #readiness: BackgroundTask;
  #whyNotReady: string | undefined = 'starting';
  #isStopping = false;

  /** Creates a registry from its configuration. Throws `UnusableLogDirectory` if its directory belongs to another node. */
  constructor(private readonly options: SchemaRegistryProcessOptions) {
    const { config, outputs, onFatal, healthChecks, security = new NodeSecurity(config, outputs.logger) } = options;
    const endpoints = config.endpoints.registry;
    invariant(endpoints !== undefined, 'a schema registry must have listeners', { nodeId: config.nodeId });
    this.#node =
      options.node ??
      createObserverNode({ config, security, platform: createServicePlatform(config, outputs), onFatal });
    this.#attachment = createNodeAttachment(options, this.#node, endpointText(endpoints.advertised));
    const metadata = (this.#metadata = new FollowedMetadata(this.#node, config.server));
    const { platform } = this.#node;
    this.#readiness = new BackgroundTask(platform, { name: 'registry-readiness', run: () => this.#checkReadiness() });
    this.#client = createBrokerClient(security, platform, () => metadata.image());
    this.#server = createRegistryServer({ security, platform, metadata, client: this.#client });
    const requestBytesMax = config.server.number('schema.registry.request.max.bytes');
    const rest = new RestListener({
      handle: this.#server.handleRest,
      identify: identifyCallers(metadata, security, 'HTTP'),
      requestBytesMax,
      bufferedBytesMax: BUFFERED_REQUESTS * requestBytesMax,
    });
    this.#listeners = new ApiListeners({
      config,
      outputs,
      endpoints,
      grpc: {
        ...security.mixedServerOptions('GRPC'),
        identify: identifyGrpcCallers(metadata, security),
        maxReceiveBytes: requestBytesMax,
      },
      http: { handshake: security.handshake('HTTP'), healthChecks, handle: rest.handle },
    });
    serveGrpc({
      host: this.#listeners.grpc,
      server: this.#server,
      status: () => ({
        notReadyReason: this.whyNotReady() ?? '',
        topic: config.server.string('schema.registry.topic'),
        replicationFactor: config.server.number('schema.registry.topic.replication.factor'),
      }),
    });
    this.#listeners.setServing([SchemaService.typeName], false);
  }

  /** Resolves when the ports are bound, without waiting for a controller or a broker. */
  async start(): Promise<void> {
    const bound = await this.#listeners.start();
    if (this.#isStopping) return;
    this.#node.platform.logger.info('schema registry listening', bound);
    this.#metadata.start();
    this.#attachment?.start();
    // Not awaited: without a formatted directory, this waits indefinitely for the quorum to report the cluster id.
    if (this.options.node === undefined) void this.#node.metadataLog.start().catch(this.options.onFatal);
    void this.#readiness.runNow();
  }

  /**
   * Whether the registry has caught up with the metadata log and the schemas topic once. It stays ready without
   * controllers or brokers, because it still serves the schemas that it knows.
   */
  isReady(): boolean {
    return this.whyNotReady() === undefined;
  }

  /** Why the registry is not ready; undefined if it is ready. */
  whyNotReady(): string | undefined {
    return this.#isStopping ? 'stopping' : this.#whyNotReady;
  }

  /** Lets in-flight requests complete for a limited time, then closes the sockets and the metadata log. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#attachment?.stop();
    this.#readiness.close();
    this.#listeners.setServing([SchemaService.typeName], false);
    await this.#listeners.stop();
    this.#client.close();
    this.#metadata.stop();
    if (this.options.node === undefined) await this.#node.metadataLog.stop();
  }

  #checkReadiness(): void {
    const { isLoaded, problem = 'reading the schemas topic' } = this.#server;
    this.#whyNotReady = this.#metadata.poll() ?? (isLoaded ? undefined : problem);
    if (this.#whyNotReady !== undefined) return this.#readiness.trigger(READINESS_INTERVAL_MS);
    this.#listeners.setServing([SchemaService.typeName], true);
    this.#node.platform.logger.info('schema registry ready');
  }
}
