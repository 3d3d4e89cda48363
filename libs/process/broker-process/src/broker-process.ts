import type { NodeConfig } from '@milena/config';
import { NodeSecurity } from '@milena/node-security';
import type { Platform } from '@milena/platform';
import type { ServiceNode } from '@milena/service-process';
import { createBrokerServers, listen, type BrokerServers } from './broker-servers';
import { quorumMetadata, type MetadataSource, type MetadataSourceOptions } from './metadata-source';
import { closeLogs, openLogs, type OpenedLogs } from './open-logs';
import { createRequestGate, type RequestGate } from './request-gate';
import { ZookeeperMetadata } from './zookeeper-metadata';

/** Name under which the health service speaks for all services. */
const WHOLE_SERVER = '';
/** And under which it says whether there is room for their records. */
const PRODUCERS = 'producers';
/** How long requests under way may take to be answered when the listeners stop. */
const DRAIN_MS = 500;

/** What a broker process is made from. */
export interface BrokerProcessOptions {
  readonly config: NodeConfig;
  /** That of the process; made from `config` when left out. */
  readonly security?: NodeSecurity;
  readonly outputs: Pick<Platform, 'logger' | 'tracer' | 'meter'>;
  /** Called when the process must end at once, because its state can no longer be trusted. */
  readonly onFatal: (error: unknown) => void;
  /** Set when this process has other roles too: the metadata log is then started and stopped by whoever made the node. */
  readonly node?: ServiceNode;
}

/** A broker with its sockets and its disk. */
export interface BrokerProcess {
  /** Locks and recovers the logs; `start` does it too. A controller that shares the folder starts after this. */
  open(): Promise<void>;
  /** Resolves when clients are served, however long no controller answers. Rejects when this broker cannot run. */
  start(): Promise<void>;
  /** Hands leaderships over within bounds, then closes listeners and logs; also while `start` is under way. */
  stop(): Promise<void>;
  /** Whether the cluster counts on it: registered, unfenced, caught up, in touch with the controller, and not stopping. */
  isReady(): boolean;
  whyNotReady(): string;
}

/** Makes a broker from its configuration; throws UnusableLogFolder when its folder is not formatted or another's. */
export function createBrokerProcess(options: BrokerProcessOptions): BrokerProcess {
  const { config, outputs, security = new NodeSecurity(config, outputs.logger) } = options;
  return new RunningBroker({ ...options, security });
}

class RunningBroker implements BrokerProcess {
  readonly #config: NodeConfig;
  readonly #metadata: MetadataSource;
  readonly #gate: RequestGate;
  #opening: Promise<OpenedLogs> | undefined;
  #servers: BrokerServers | undefined;
  #isStopping = false;

  constructor(private readonly options: MetadataSourceOptions) {
    const { config } = options;
    this.#config = config;
    this.#metadata = config.zookeeper === undefined ? quorumMetadata(options) : new ZookeeperMetadata(options);
    this.#gate = createRequestGate(this.#metadata.platform.timers);
  }

  async open(): Promise<void> {
    this.#opening ??= openLogs(this.#metadata.platform, this.#config);
    await this.#opening;
  }

  async start(): Promise<void> {
    const metadata = this.#metadata;
    const storage = await metadata.storage();
    if (storage === undefined || this.#isStopping) return;
    this.#opening ??= openLogs(metadata.platform, this.#config);
    const logs = await this.#opening;
    if (this.#isStopping) return;
    const { onFatal, security } = this.options;
    const servers = createBrokerServers({
      config: this.#config,
      security,
      storage,
      metadata,
      logs,
      gate: this.#gate,
      onFatal,
    });
    this.#servers = servers;
    await listen(servers, this.#config);
    if (!this.#isStopping) await metadata.start();
    if (this.#isStopping) return;
    await servers.broker.start();
    this.#gate.open();
    servers.health.setServing(WHOLE_SERVER, () => this.isReady());
    servers.health.setServing(PRODUCERS, () => this.isReady() && servers.broker.takesRecords);
    metadata.platform.logger.info('broker serves', { clusterId: storage.clusterId });
  }

  isReady(): boolean {
    return !this.#isStopping && this.#servers?.broker.ready === true;
  }

  whyNotReady(): string {
    if (this.#isStopping) return 'the broker is stopping';
    if (this.#opening === undefined) return 'the broker has not been told which cluster this is';
    if (this.#servers === undefined) return 'the broker recovers its logs';
    const { broker, metadataLog } = this.#servers;
    const { directoryFailure } = broker;
    if (directoryFailure !== undefined) return `the log directories are offline: ${directoryFailure.message}`;
    const { leaderId } = metadataLog.leader();
    if (leaderId === undefined) return 'the broker knows no active controller';
    return `the broker is not registered, unfenced, caught up and in touch with the active controller ${leaderId}`;
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    const logs = await this.#opening?.catch(() => undefined);
    const servers = this.#servers;
    if (servers === undefined) {
      await this.#metadata.stop();
      if (logs !== undefined) await closeLogs(logs);
      return;
    }
    for (const service of [WHOLE_SERVER, PRODUCERS]) servers.health.setServing(service, false);
    if (this.#config.server.boolean('controlled.shutdown.enable')) await servers.broker.beginControlledShutdown();
    await Promise.all(servers.listeners.map((listener) => listener.stop(DRAIN_MS)));
    await servers.broker.stop();
    await this.#metadata.stop();
    for (const channel of servers.channels) channel.close();
    await servers.grpc.stop();
  }
}
