import type { NodeConfig } from '@milena/config';
import { createChannelCache, type ChannelCache } from '@milena/controller-client';
import { endpointText, randomUuid, type Uuid } from '@milena/model';
import { noMeter, noTracer, sleep, type Logger, type Platform } from '@milena/platform';
import { createNodePlatform } from '@milena/platform-node';
import { formatStorage, readMetaProperties } from '@milena/raft-driver';
import {
  createGrpcConnector,
  createGrpcServer,
  createHealthService,
  listenErrorText,
  type GrpcServer,
} from '@milena/rpc';
import type { Service } from '@milena/telemetry';
import type { NodeSecurity } from '../security/node-security';
import { claimEmptyStorage } from './claim-empty-storage';
import { decideFormat, type EmptyNode, type FormatDecision, type Survey } from './decide-format';
import { FoundingObjections } from './founding-objections';
import { serveUnformatted } from './serve-unformatted';
import { surveyControllers } from './survey-controllers';

/** Pause between two surveys of the controllers. */
const SURVEY_INTERVAL_MS = 250;

/**
 * Creates the service that runs in place of a broker or controller until `storage.auto.format` has formatted it;
 * undefined if there is nothing to format. It is never ready. Its `start` resolves when the node is formatted or `stop`
 * is called, without a timeout, and rejects with `UnusableLogDirectory` if the node is unformatted but not empty.
 */
export function createAutoFormatter(config: NodeConfig, security: NodeSecurity, logger: Logger): Service | undefined {
  if (!config.quorum.autoFormat) return undefined;
  // The metrics of the listener and the connector belong to the service that follows.
  const platform = createNodePlatform({ logger, tracer: noTracer, meter: noMeter });
  if (readMetaProperties(platform.disk, config.metadataDir) !== undefined) return undefined;
  return new AutoFormatter(config, security, platform);
}

class AutoFormatter implements Service {
  readonly whyNotInSync = undefined;
  readonly checkRestart = undefined;
  readonly #channels: ChannelCache;
  readonly #node: EmptyNode;
  #running: Promise<void> | undefined;
  #reason = 'no controller has responded yet';
  #isStopping = false;

  constructor(
    private readonly config: NodeConfig,
    private readonly security: NodeSecurity,
    private readonly platform: Platform,
  ) {
    const connector = createGrpcConnector({ ...security.connectorOptions(), tracer: undefined, meter: undefined });
    this.#channels = createChannelCache({ connector, purpose: 'auto format' });
    const listener = config.quorum.autoBootstrap ? config.listeners.controller : undefined;
    this.#node = {
      isController: config.roles.controller,
      bootstrapServers: [...new Set(config.quorum.bootstrap.map(endpointText))],
      candidate: listener && { address: endpointText(listener.advertised), incarnationId: this.#newUuid() },
    };
  }

  start(): Promise<void> {
    this.#running = this.#run();
    return this.#running;
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#channels.close();
    await this.#running?.catch(() => undefined);
  }

  isReady(): boolean {
    return false;
  }

  whyNotReady(): string {
    return `waiting to format the log directories: ${this.#reason}`;
  }

  async #run(): Promise<void> {
    const lock = claimEmptyStorage(this.platform.disk, this.config);
    try {
      const server = await this.#listen();
      // The listener closes before the first write, so that a node that is being formatted confirms nothing.
      const decision = await this.#decide().finally(() => server?.stop());
      if (decision !== undefined) await this.#format(decision);
    } finally {
      this.#channels.close();
      lock.release();
    }
  }

  /** Opens the controller listener, if this node takes part in founding a cluster. */
  async #listen(): Promise<GrpcServer | undefined> {
    const { listeners, nodeId, quorum } = this.config;
    const { candidate, bootstrapServers } = this.#node;
    if (candidate === undefined || listeners.controller === undefined) return undefined;
    const { name, bind } = listeners.controller;
    const health = createHealthService();
    const server = createGrpcServer({
      ...bind,
      logger: this.platform.logger,
      health,
      identify: undefined,
      checkHeaders: undefined,
      tracer: undefined,
      meter: undefined,
      ...this.security.serverOptions(name),
    });
    // A running node may spend one request timeout on a dead address before it tries another controller.
    const listenMs = quorum.settings.requestTimeoutMs + quorum.settings.fetchTimeoutMs;
    serveUnformatted(server, {
      self: { nodeId, incarnationId: candidate.incarnationId, bootstrapServers },
      objections: new FoundingObjections({ brokerIds: quorum.autoBootstrapBrokers, listenMs }),
      clock: this.platform.clock,
    });
    await server.start().catch((cause: unknown) => {
      throw new Error(listenErrorText(cause, bind), { cause });
    });
    return server;
  }

  /** Surveys the controllers until there is a decision. Resolves to undefined if the service is stopped first. */
  async #decide(): Promise<Exclude<FormatDecision, { kind: 'wait' }> | undefined> {
    const { bootstrap, settings } = this.config.quorum;
    const brokerId = this.config.roles.broker ? this.config.nodeId : undefined;
    const options = { channels: this.#channels, bootstrap, brokerId, timeoutMs: settings.requestTimeoutMs };
    let previous: Survey = new Map();
    while (!this.#isStopping) {
      const latest = await surveyControllers(options);
      const decision = decideFormat(this.#node, latest, previous);
      if (decision.kind !== 'wait') return decision;
      const { reason } = decision;
      if (reason !== this.#reason) this.platform.logger.info('waiting to format the log directories', { reason });
      this.#reason = reason;
      previous = latest;
      await sleep(this.platform.timers, SURVEY_INTERVAL_MS);
    }
    return undefined;
  }

  /**
   * Formats only the metadata log directory, so that one rename of meta.properties decides whether the node is
   * formatted after a crash. A broker formats its other directories when it opens them.
   */
  async #format(decision: Exclude<FormatDecision, { kind: 'wait' }>): Promise<void> {
    const { platform } = this;
    const { nodeId, metadataDir, listeners } = this.config;
    const clusterId = decision.kind === 'join' ? decision.clusterId : this.#newUuid();
    const founder = decision.kind === 'found' ? listeners.controller : undefined;
    await formatStorage({
      platform,
      logDirs: [metadataDir],
      metadataLogDir: metadataDir,
      clusterId,
      nodeId,
      voters: founder
        ? { kind: 'standalone', endpoint: { name: founder.name, ...founder.advertised } }
        : { kind: 'none' },
    });
    const facts = { clusterId, directory: metadataDir };
    if (founder) platform.logger.warn('founded a new cluster, because all controllers are unformatted', facts);
    else platform.logger.info('formatted the empty log directory for an existing cluster', facts);
  }

  #newUuid(): Uuid {
    return randomUuid((count) => this.platform.random.bytes(count));
  }
}
