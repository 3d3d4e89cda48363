import type { NodeConfig } from '@milena/config';
import { inconclusiveRestartCheck, missingIsr, type RestartCheck } from '@milena/controller';
import { OVERALL_HEALTH } from '@milena/rpc';
import { InSyncLatch, NodeSecurity, type RoleOptions } from '@milena/service-process';
import { retireAbandonedMetadata } from './abandoned-metadata';
import { createBrokerServers, listen, type BrokerServers } from './broker-servers';
import { quorumMetadata, type MetadataSource, type MetadataSourceOptions } from './metadata-source';
import { closeLogs, openLogs, type OpenedLogs } from './open-logs';
import { openRemoteStores, type RemoteStores } from './open-remote-stores';
import { createRequestGate, type RequestGate } from './request-gate';
import { ZookeeperMetadata } from './zookeeper-metadata';
/**
 * The gRPC health service name that reports whether the broker is ready and has free disk space for produce requests.
 */
const PRODUCERS = 'producers';
/** How long in-flight requests may take to complete when the listeners stop. */
const DRAIN_MS = 500;

/**
 * Creates a broker from its configuration. Throws `UnusableLogDirectory` if its log directory is not formatted or belongs
 * to another node.
 */
export function createBrokerProcess(options: RoleOptions): BrokerProcess {
  const { config, outputs, security = new NodeSecurity(config, outputs.logger) } = options;
  return new BrokerProcess({ ...options, security });
}

/** A broker wired to real sockets and disks. */
export class BrokerProcess {
  readonly #config: NodeConfig;
  readonly #metadata: MetadataSource;
  readonly #remoteStores: RemoteStores;
  readonly #gate: RequestGate;
  readonly #inSync: InSyncLatch;
  #opening: Promise<OpenedLogs> | undefined;
  #servers: BrokerServers | undefined;
  #isStopping = false;

  constructor(private readonly options: MetadataSourceOptions) {
    const { config } = options;
    this.#config = config;
    this.#remoteStores = openRemoteStores(config);
    this.#metadata = config.zookeeper === undefined ? quorumMetadata(options) : new ZookeeperMetadata(options);
    this.#gate = createRequestGate(this.#metadata.platform.timers);
    this.#inSync = new InSyncLatch(this.#metadata.platform, () => this.#whyNotInEveryIsr());
  }

  /**
   * Locks and recovers the logs; `start` also does so. A controller that shares the log directory must start after
   * this.
   */
  async open(): Promise<void> {
    this.#opening ??= openLogs(this.#metadata.platform, this.#config);
    await this.#opening;
  }

  /** Resolves when the broker serves clients; waits indefinitely for a controller. Rejects if the broker cannot run. */
  async start(): Promise<void> {
    const metadata = this.#metadata;
    const storage = await metadata.storage();
    if (storage === undefined || this.#isStopping) return;
    this.#opening ??= openLogs(metadata.platform, this.#config);
    const logs = await this.#opening;
    if (this.#isStopping) return;
    const servers = createBrokerServers({
      ...this.options,
      storage,
      metadata,
      logs,
      remoteStores: this.#remoteStores,
      gate: this.#gate,
    });
    this.#servers = servers;
    this.options.nodeService?.serveOnBroker(servers.grpc);
    await listen(servers, this.#config);
    if (!this.#isStopping) await metadata.start();
    if (this.#isStopping) return;
    await servers.broker.start();
    retireAbandonedMetadata(metadata.platform, this.#config.metadataDir);
    this.#gate.open();
    this.#inSync.start();
    servers.health.setServing(OVERALL_HEALTH, () => this.isReady());
    servers.health.setServing(PRODUCERS, () => this.isReady() && servers.broker.acceptsProduce);
    metadata.platform.logger.info('broker started', { clusterId: storage.clusterId });
  }

  /** Whether the broker is registered, unfenced, caught up, in contact with the active controller, and not stopping. */
  isReady(): boolean {
    return !this.#isStopping && this.#servers?.broker.ready === true;
  }

  whyNotReady(): string {
    if (this.#isStopping) return 'the broker is stopping';
    if (this.#opening === undefined) return 'the broker is waiting for the cluster id';
    if (this.#servers === undefined) return 'the broker is recovering its logs';
    const { broker, metadataLog } = this.#servers;
    const { directoryFailure } = broker;
    if (directoryFailure !== undefined) return `the log directories are offline: ${directoryFailure.message}`;
    const { leaderId, foreignQuorum } = metadataLog.leader();
    if (foreignQuorum !== undefined) return foreignQuorum;
    if (leaderId === undefined) return 'the broker has not found an active controller';
    return `the broker is unregistered, fenced, behind on metadata or out of contact with the active controller ${leaderId}`;
  }

  /**
   * What the broker is waiting for until it has been ready and in all its ISRs once. After that the result is undefined,
   * also without a controller, unless the broker is stopping or has lost all its log directories.
   */
  whyNotInSync(): string | undefined {
    const { waitsFor } = this.#inSync;
    if (waitsFor === undefined && this.#servers?.broker.directoryFailure === undefined) return undefined;
    return this.isReady() && waitsFor !== undefined ? waitsFor : this.whyNotReady();
  }

  /**
   * Checks whether this node may stop now, together with the other brokers of its supervisor: the partitions and, if the
   * node is also a voter, the quorum.
   */
  async checkRestart(): Promise<RestartCheck> {
    const { nodeId, supervisedIds } = this.#config;
    return (
      this.#servers?.broker.restartChecker.check(supervisedIds) ??
      inconclusiveRestartCheck([nodeId, ...supervisedIds], this.whyNotReady())
    );
  }

  /** Whether the cluster has decommissioned this broker, so that it cannot register with these log directories. */
  async isDecommissioned(): Promise<boolean> {
    const state = this.#servers?.broker.context.image().brokerMode(this.#config.nodeId);
    if (state?.mode !== 'DECOMMISSIONED') return false;
    const logs = await this.#opening;
    return logs?.logDirectories.some(({ id }) => state.directoryIds.includes(id)) === true;
  }

  #whyNotInEveryIsr(): string | undefined {
    const context = this.#servers?.broker.context;
    // Only the image of a ready broker has its own registration; an earlier one may list its previous incarnation.
    if (context === undefined || !this.isReady()) return this.whyNotReady();
    const missing = missingIsr(context.image(), context.nodeId);
    return missing && `the broker has not rejoined the ISR of ${missing.topic}-${missing.partition}`;
  }

  /**
   * Performs a controlled shutdown, then closes listeners and logs, and calls `onProgress` after each step. May be called
   * while `start` is in progress.
   */
  async stop(onProgress = (): void => undefined): Promise<void> {
    this.#isStopping = true;
    this.#inSync.stop();
    const logs = await this.#opening?.catch(() => undefined);
    onProgress();
    const servers = this.#servers;
    if (servers === undefined) {
      await this.#metadata.stop();
      if (logs !== undefined) await closeLogs(logs, onProgress);
      return;
    }
    for (const service of [OVERALL_HEALTH, PRODUCERS]) servers.health.setServing(service, false);
    await servers.broker.beginControlledShutdown(onProgress);
    await Promise.all(servers.listeners.map((listener) => listener.stop(DRAIN_MS)));
    onProgress();
    await servers.broker.stop(onProgress);
    await this.#metadata.stop();
    for (const channel of servers.channels) channel.close();
    await servers.grpc.stop();
  }
}
