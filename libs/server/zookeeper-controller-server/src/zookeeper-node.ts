import { addVoterRpc, describeQuorumRpc, removeVoterRpc, updateVoterRpc } from '@milena/cluster-protocol';
import type { ServerConfig } from '@milena/config-schema';
import { controllerDefaults } from '@milena/controller';
import { createControllerServer, type ControllerServer } from '@milena/controller-server';
import { createDelta, type BrokerListener } from '@milena/metadata';
import { offset, type Endpoint, type Result, type Uuid } from '@milena/model';
import type { Connector, Platform, ServiceHost } from '@milena/platform';
import type { MetadataLog } from '@milena/raft-driver';
import { openZnodes, type ZnodeAcl } from '@milena/zookeeper-controller';
import type { ZookeeperSessionOptions } from '@milena/zookeeper-driver';
import { ControllerElection } from './controller/controller-election';
import { ControllerLog } from './controller/controller-log';
import { FailoverTrace } from './controller/failover-trace';
import { followLiveBrokers } from './controller/live-brokers';
import type { ControllerLeadership, WonEpoch, WrittenChange } from './controller/controller-leadership';
import { purgeNotifications } from './controller/purge-notifications';
import { NO_QUORUM } from './log-without-quorum';
import { BrokerAnnouncer } from './migration/broker-announcer';
import { zookeeperModeError } from './migration/zookeeper-mode-error';
import { AllPushes } from './push/all-pushes';
import { PushedMetadataLog } from './push/pushed-metadata-log';
import { BrokerZnode } from './session/broker-znode';
import { NodeSession } from './session/node-session';

/**
 * Multiple of this broker's session timeout after which a dead holder of its id must have expired. It assumes equal
 * timeouts and allows for ZooKeeper's rounding.
 */
const HOLDER_TIMEOUT_FACTOR = 1.5;

/** ZooKeeper connection settings of a broker: address, session timeout, credentials and ACL policy. */
export interface ZookeeperAccess extends Omit<ZookeeperSessionOptions, 'platform' | 'onWatchEvent' | 'onEnded'> {
  /** ACL policy for new znodes. Default: `openZnodes`. */
  readonly acl: ZnodeAcl | undefined;
}

export interface ZookeeperNodeOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'random' | 'logger' | 'tracer' | 'meter'>;
  readonly nodeId: number;
  readonly clusterId: Uuid;
  readonly zookeeper: ZookeeperAccess;
  /** The listeners that the broker registers: those for clients and the inter-broker listener. */
  readonly listeners: readonly BrokerListener[];
  readonly rack?: string;
  /** The validated server configuration, with defaults applied. */
  readonly server: ServerConfig;
  readonly connector: Connector;
  /** The controllers of the KRaft quorum. Set exactly if `zookeeper.metadata.migration.enable` is. */
  readonly quorum?: readonly Endpoint[];
  /** The inter-broker listener, which serves the controller's RPCs and receives metadata pushes. */
  readonly serviceHost: ServiceHost;
  readonly onFatal: (error: Error) => void;
}

/** A broker's replacement for the metadata quorum in ZooKeeper mode: registration, controller election, metadata. */
export interface ZookeeperNode {
  /** The metadata pushed by the active controller. */
  readonly metadataLog: MetadataLog;
  /**
   * Registers the broker and starts the node, which then re-registers in every new session and may become the
   * controller. Fails with DUPLICATE_BROKER_REGISTRATION, naming the holder, if another live broker has the id.
   */
  readonly registrar: {
    register(formerEpoch?: number): Promise<Result<number> | undefined>;
    /** Equivalent to `ZookeeperNode.stop`. */
    close(): Promise<void>;
  };
  /** Whether this broker is the active controller. */
  isController(): boolean;
  /** Closes the ZooKeeper session and stops the controller. */
  stop(): Promise<void>;
}

/** Creates a ZooKeeper-mode node. It is idle until `registrar.register` is called. */
export function createZookeeperNode(options: ZookeeperNodeOptions): ZookeeperNode {
  return new RunningNode(options);
}

class RunningNode implements ZookeeperNode {
  readonly metadataLog: PushedMetadataLog;
  readonly registrar: ZookeeperNode['registrar'];
  readonly #controllerLog: ControllerLog;
  readonly #controller: ControllerServer;
  readonly #znode: BrokerZnode;
  readonly #election: ControllerElection;
  readonly #announcer: BrokerAnnouncer | undefined;
  #session: NodeSession | undefined;
  #isStarted = false;
  #stopped: Promise<void> | undefined;

  constructor(private readonly options: ZookeeperNodeOptions) {
    const { platform, nodeId, clusterId, server, serviceHost, zookeeper, listeners, rack, quorum } = options;
    const machineId = server.string('broker.machine.id');
    this.metadataLog = new PushedMetadataLog(nodeId, platform, serviceHost);
    for (const { method } of [describeQuorumRpc, addVoterRpc, removeVoterRpc, updateVoterRpc]) {
      serviceHost.unary(method, () => Promise.resolve(NO_QUORUM));
    }
    const { acl = openZnodes } = zookeeper;
    this.#controllerLog = new ControllerLog(nodeId, platform, acl, controllerDefaults(server, []));
    this.#controller = createControllerServer({
      ...options,
      config: { clusterId, server },
      metadataLog: this.#controllerLog,
      // ZooKeeper stores neither log directories nor eligible leader replicas, so features that need them must stay
      // off.
      supportedFeatures: [],
    });
    this.#znode = new BrokerZnode({
      platform,
      nodeId,
      body: {
        listeners,
        features: [],
        ...(rack === undefined ? {} : { rack }),
        ...(machineId === undefined ? {} : { machineId }),
      },
      acl,
      holderTimeoutMs: HOLDER_TIMEOUT_FACTOR * zookeeper.timeoutMs,
    });
    this.#election = new ControllerElection({
      platform,
      nodeId,
      listenerName: server.string('inter.broker.listener.name'),
      acl,
      onLeader: ({ isKraft, ...leader }) => {
        this.metadataLog.quorumLink.setController({ epoch: leader.epoch, isKraft });
        this.metadataLog.setLeader(leader);
        this.#controllerLog.setLeader(leader);
      },
      onMigration: (migration) => {
        const error = zookeeperModeError(migration, quorum !== undefined);
        if (error === undefined || this.#stopped !== undefined) return;
        this.stop().catch(options.onFatal);
        options.onFatal(error);
      },
      begin: (session, won) => this.#begin(session, won),
    });
    this.#announcer = quorum && new BrokerAnnouncer({ ...options, quorum, brokerEpoch: () => this.#znode.epoch });
    this.registrar = {
      register: (formerEpoch) => this.#register(formerEpoch),
      close: () => this.stop(),
    };
  }

  isController(): boolean {
    return this.#controller.isActive();
  }

  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  async #stop(): Promise<void> {
    this.#znode.close();
    this.#announcer?.close();
    await this.#session?.close();
    this.#controller.stop();
  }

  async #register(formerEpoch: number | undefined): Promise<Result<number> | undefined> {
    if (!this.#isStarted) {
      this.#isStarted = true;
      this.#controller.start();
      this.#live().catch(this.options.onFatal);
      this.#announcer?.announce().catch(this.options.onFatal);
    }
    for (;;) {
      const registered = await this.#znode.registered(formerEpoch);
      if (registered?.ok !== true) return registered;
      const { value: epoch } = registered;
      // Registration completes with the controller's first push: the broker then has all metadata and need not be
      // fenced.
      const sendsAssignment = this.metadataLog.registered(offset(epoch)).then(() => true);
      if (await Promise.race([sendsAssignment, this.#znode.over(epoch).then(() => false)])) return registered;
    }
  }

  /**
   * Runs one session after another. Each registers the broker first, because brokers find the controller through its
   * registration.
   */
  async #live(): Promise<void> {
    const { platform, zookeeper } = this.options;
    while (this.#stopped === undefined) {
      const session = new NodeSession({ ...zookeeper, platform });
      this.#session = session;
      if (await this.#znode.create(session)) await this.#serve(session);
      await session.close();
    }
  }

  /**
   * Takes part in elections. If the broker's znode is deleted, the cluster treats it as dead, so the session is closed
   * and the broker registers again.
   */
  async #serve(session: NodeSession): Promise<void> {
    const isGone = this.#znode.gone(session).then(() => session.close());
    await this.#election.run(session);
    await isGone;
  }

  async #begin(session: NodeSession, won: WonEpoch): Promise<ControllerLeadership | undefined> {
    const { platform, connector, nodeId, server } = this.options;
    const failover = new FailoverTrace(platform.tracer, { nodeId, epoch: won.epoch });
    const { context: trace } = failover;
    const pushes = new AllPushes({
      platform,
      connector,
      controllerId: nodeId,
      controllerEpoch: won.epoch,
      listenerName: server.string('inter.broker.listener.name'),
      onRejected: ({ message }) => begun?.leadership.end(`a broker rejected a metadata push: ${message}`),
    });
    const onWritten = ({ change }: WrittenChange): void => pushes.push(change);
    const begun = await this.#controllerLog.begin({ session, won, failover, onWritten });
    if (begun === undefined) {
      failover.fail();
      return undefined;
    }
    const { leadership, image } = begun;
    pushes.push({ delta: createDelta(image), image, ...(trace === undefined ? {} : { trace }) });
    void failover.endAfter({ leadership, controller: this.#controller, pushes });
    void leadership.over.then((reason) => {
      platform.logger.info('controller leadership ended', { epoch: won.epoch, reason });
      pushes.close();
    });
    const { logger } = platform;
    const defaults = controllerDefaults(server, []);
    followLiveBrokers({ session, leadership, controller: this.#controller, defaults, logger }).catch(
      this.options.onFatal,
    );
    purgeNotifications(session, leadership).catch(this.options.onFatal);
    return leadership;
  }
}
