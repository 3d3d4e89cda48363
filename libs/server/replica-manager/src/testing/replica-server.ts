import { BrokerLifecycle, BrokerRegistrar } from '@milena/broker-lifecycle';
import { withoutDynamicConfigs } from '@milena/config-schema';
import { SUPPORTED_FEATURES, type MetadataDelta, type MetadataImage } from '@milena/metadata';
import { MetadataFollower } from '@milena/metadata-follower';
import { randomUuid, type Offset, type Steps } from '@milena/model';
import { snapshotTriggers } from '@milena/raft-driver';
import { BrokerReplicas } from '../broker-replicas';
import type { RemoteReads } from '../tiering/remote-reads';
import { cleanShutdownEpochOf } from '../log-dirs/clean-shutdown-epoch';
import type { Partition } from '../partition/partition';
import { observers, type PartitionObserver } from '../partition/partition-observer';
import type { SubjectIds } from '../produce/schema-check';
import type { RemoteLogs } from '../tiering/remote-logs';
import type { FixtureServerOptions } from './fixture-broker';

const NO_REGISTRY: SubjectIds = {
  cached: () => undefined,
  lookUp: () => Promise.reject(new Error('a ReplicaServer has no schema registry')),
};

/** A lib above `replica-manager` that runs in a `ReplicaServer`. */
export interface HostedLib {
  readonly observer?: PartitionObserver;
  readonly subjectIds?: SubjectIds;
  readonly remoteLogs?: RemoteLogs | undefined;
  readonly remoteReads?: RemoteReads | undefined;
  start?(): void;
  apply?(delta: MetadataDelta, image: MetadataImage): void;
  readFailed?(partition: Partition, at: Offset): void;
  close?(): Promise<void>;
}

/**
 * A broker that only replicates: it registers, follows the metadata log and hosts its replicas. It has no coordinators and
 * no Kafka APIs, and it reports every failure of a log directory to `onFatal`.
 */
export class ReplicaServer {
  readonly context;
  readonly principal: string;
  readonly #follower: MetadataFollower;
  readonly #lifecycle: BrokerLifecycle;
  readonly #replicas: BrokerReplicas;
  readonly #hosted: HostedLib;
  #onReady = (): void => {};

  /** `host` must not use `context`, which is set afterwards. */
  constructor(
    private readonly options: FixtureServerOptions,
    host: (server: ReplicaServer) => HostedLib = () => ({}),
  ) {
    const { platform, config, metadataLog } = options;
    const incarnationId = randomUuid((count) => platform.random.bytes(count));
    this.principal = `User:broker-${config.nodeId}`;
    this.#follower = new MetadataFollower({
      platform,
      metadataLog,
      onCommittedLeaderChange() {},
      onLocalReplayDone: undefined,
      publishFrom: (record) => record.type === 'RegisterBrokerRecord' && record.incarnationId === incarnationId,
      publish: (delta, image) => this.#published(delta, image),
      onLeaderChange: () => this.#lifecycle.controllerChanged(),
      snapshots: { metadataLog, triggers: snapshotTriggers(config.server), logger: platform.logger },
    });
    this.#lifecycle = this.#createLifecycle(incarnationId);
    this.#hosted = host(this);
    this.#replicas = new BrokerReplicas({
      ...options,
      principal: this.principal,
      image: this.image,
      brokerEpoch: this.brokerEpoch,
      allowsFastFencing: () => this.#lifecycle.allowsFastFencing,
      onUnreplicatedWrite: () => this.#lifecycle.unreplicatedWrite(),
      isZookeeperMode: false,
      observer: () => this.#hosted.observer ?? observers([]),
      remoteLogs: this.#hosted.remoteLogs,
      remoteReads: this.#hosted.remoteReads,
      onCorruption: (partition, at) => this.#hosted.readFailed?.(partition, at),
      verifyWithCoordinator: () => Promise.reject(new Error('a ReplicaServer has no transaction coordinator')),
      subjectIds: this.#hosted.subjectIds ?? NO_REGISTRY,
      onDirectoryFailed: (directory, cause) => {
        const error = new Error('log directory failed', { cause });
        directory.fail(error);
        this.#replicas.goOffline(directory);
        options.onFatal(error);
      },
    });
    const { logs: replicaLogs, logDirectories } = this.#replicas;
    const { waitForMetadata } = this;
    this.context = { platform, replicaManager: this.#replicas, replicaLogs, logDirectories, waitForMetadata };
  }

  readonly image = (): MetadataImage => this.#follower.image;
  readonly brokerEpoch = (): number => this.#lifecycle.brokerEpoch;
  readonly replicas = (): BrokerReplicas => this.#replicas;
  readonly waitForMetadata = (offset: number, timeoutMs: number) => this.#follower.waitFor(offset, timeoutMs);

  #createLifecycle(incarnationId: string): BrokerLifecycle {
    const { platform, config, metadataLog, lifecycleChannel: channel, logDirectories } = this.options;
    const { nodeId, server, limits } = config;
    const { principal } = this;
    const sessionTimeoutMs = server.number('broker.session.timeout.ms');
    const registrar = new BrokerRegistrar({
      ...platform,
      channel,
      logId: () => metadataLog.identity().logId,
      duplicateIdTimeoutMs: 2 * sessionTimeoutMs,
      request: {
        principal,
        clusterId: config.clusterId,
        brokerId: nodeId,
        incarnationId,
        listeners: config.listeners,
        features: SUPPORTED_FEATURES,
        hasRemoteStorage: server.boolean('remote.log.storage.system.enable'),
        ...(config.rack !== undefined && { rack: config.rack }),
        logDirectories: logDirectories.map(({ id }) => id),
        previousBrokerEpoch: cleanShutdownEpochOf(logDirectories, false) ?? -1,
      },
    });
    return new BrokerLifecycle({
      ...platform,
      nodeId,
      principal,
      channel,
      registrar,
      heartbeatIntervalMs: server.number('broker.heartbeat.interval.ms'),
      sessionTimeoutMs,
      controlledShutdownTimeoutMs: limits.controlledShutdownTimeoutMs,
      image: () => this.image(),
      metadataOffset: () => this.image().provenance.offset,
      hasUnreplicatedWrites: () => this.#replicas.unreplicatedWrites.prune(),
      onWithdrawn: () => this.#replicas.unreplicatedWrites.acknowledge(),
      knowsRegistration: (brokerEpoch) => this.image().broker(nodeId)?.epoch === brokerEpoch,
      minInsyncReplicas: () => withoutDynamicConfigs(server).number('min.insync.replicas'),
      hasPausedMoves: () => this.#replicas.directories.hasPausedMoves,
      onRegistered: () => this.#checkReady(),
      onRejected: this.options.onFatal,
    });
  }

  start(): Promise<void> {
    this.#hosted.start?.();
    this.#replicas.start();
    this.#follower.start();
    this.#lifecycle.start();
    return new Promise((resolve) => (this.#onReady = resolve));
  }

  beginControlledShutdown(): Promise<void> {
    return this.#lifecycle.beginControlledShutdown(() => undefined);
  }

  /** Stops all work and closes the logs cleanly. */
  async stop(): Promise<void> {
    const brokerEpoch = this.brokerEpoch();
    const isGone = this.#lifecycle.close();
    this.#follower.close();
    await isGone;
    await this.#replicas.stop();
    await this.#hosted.close?.();
    await Promise.all(this.#replicas.directories.all.map(({ logs }) => logs.close(brokerEpoch)));
  }

  *#published(delta: MetadataDelta, image: MetadataImage): Steps {
    yield* this.#replicas.apply(delta, image);
    this.#hosted.apply?.(delta, image);
    this.#lifecycle.metadataApplied({ isFenced: image.broker(this.options.config.nodeId)?.fenced ?? true });
    this.#checkReady();
  }

  #checkReady(): void {
    const self = this.image().broker(this.options.config.nodeId);
    if (self?.epoch === this.brokerEpoch() && !self.fenced) this.#onReady();
  }
}
