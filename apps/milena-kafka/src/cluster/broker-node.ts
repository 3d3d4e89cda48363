import { createApiHandler, DEFAULT_BROKER_LIMITS, BrokerServer } from '@milena/broker-server';
import { diskReserveBytes, withoutDynamicConfigs } from '@milena/config-schema';
import { admissionLimits, ConnectionAdmission } from '@milena/connection-admission';
import { createActiveControllerChannel } from '@milena/controller-client';
import { connectionLimits, KafkaListener } from '@milena/kafka-listener';
import { DEFAULT_LOG_CONFIG, openLogDirectory, type LogDirectory } from '@milena/log-store';
import { endpointText } from '@milena/model';
import type { Disk, DiskSpace, Platform } from '@milena/platform';
import { deriveScramKeys } from '@milena/platform-node/portable';
import { CONTROLLER, createNodeBase, type NodeStart, type ClusterEnvironment } from './node-base';
import { NodeIncarnation } from './node-incarnation';
import type { RequestFaults } from './request-faults';
import { serverConfig } from './server-config';

const CONNECTIONS_MAX = 10_000;
/**
 * Free space reported for a full disk, as a fraction of the reserve: too little for producers, but enough for offset
 * commits and replication.
 */
const FULL_DISK_RESERVE_RATIO = 0.9;

type Base = Awaited<ReturnType<typeof createNodeBase>>;

/** A broker across all its incarnations, which share one port and one disk. */
export class BrokerNode {
  /** The broker server, while it is running and ready. */
  server: BrokerServer | undefined;
  /** The log directory of the latest incarnation. */
  logs: LogDirectory | undefined;
  isDiskFull = false;
  /** While false, the requests of clients wait. */
  admitsClients = false;
  #port: number;
  #listener: KafkaListener | undefined;
  #end: (() => Promise<void>) | undefined;

  constructor(
    readonly id: number,
    private readonly disk: Disk,
    private readonly around: ClusterEnvironment,
    private readonly faults: RequestFaults,
  ) {
    const { port = 0 } = around.options;
    this.#port = port === 0 ? 0 : port + id - around.addresses.firstBrokerId;
  }

  get address(): string {
    return endpointText({ host: this.around.addresses.advertisedHost, port: this.#port });
  }

  /** Starts the broker and resolves when it is ready. Does nothing if it is already running. */
  async start(): Promise<void> {
    if (this.#end !== undefined) return;
    const { around, id: nodeId } = this;
    const incarnation = new NodeIncarnation();
    this.#end = async () => incarnation.end();
    const server = serverConfig(around.options, around.security, nodeId);
    const start: NodeStart = {
      nodeId,
      server,
      incarnation,
      disk: incarnation.disk(this.disk, { space: (path) => this.#space(path, start) }),
    };
    const base = await createNodeBase(around, start);
    const listener = (this.#listener = this.#createListener(base.platform, start));
    this.#end = () => {
      incarnation.end();
      base.place.crash();
      listener.closeConnections(() => true);
      return listener.stop(0);
    };
    this.#port = (await listener.start()).port;
    const broker = await this.#createServer(base, start);
    base.serviceHost.start();
    await base.metadataLog.start();
    await around.activity.race(broker.start(), `broker ${nodeId} is not ready`);
    this.server = broker;
    around.activity.notifyWaiters();
  }

  /** Kills the broker and resolves when its port is free. */
  async kill(): Promise<void> {
    const end = this.#end;
    this.#end = this.#listener = this.server = undefined;
    await end?.();
  }

  /** Closes the port and all connections. */
  rejectClients(): void {
    this.admitsClients = false;
    this.#listener?.closeConnections(() => true);
    void this.#listener?.stop(0);
  }

  get #serverForClients(): BrokerServer | undefined {
    return this.admitsClients ? this.server : undefined;
  }

  #space(path: string, { server }: NodeStart): DiskSpace {
    const space = this.disk.space(path);
    const reserveBytes = diskReserveBytes(server.number('log.dir.reserve.bytes'), space.totalBytes);
    return this.isDiskFull ? { ...space, freeBytes: Math.ceil(reserveBytes * FULL_DISK_RESERVE_RATIO) - 1 } : space;
  }

  #createListener({ logger, meter }: Platform, { server, incarnation }: NodeStart): KafkaListener {
    const { activity, addresses, clientListener } = this.around;
    const name = clientListener.protocol;
    const limits = admissionLimits(withoutDynamicConfigs(server), CONNECTIONS_MAX);
    const listener = new KafkaListener({
      name,
      host: addresses.host,
      port: this.#port,
      logger,
      meter,
      limits: connectionLimits(server),
      admission: new ConnectionAdmission({ listener: name, limits, logger, meter, ipThrottleMs: () => 0 }),
      handle: async (frame, connection, turn) => {
        const broker =
          this.#serverForClients ?? (await activity.until(() => this.#serverForClients ?? 'the broker is not ready'));
        if (incarnation.isOver) return undefined;
        const close = (): void => listener.closeConnections(({ id }) => id === connection.id);
        const request = { frame, closed: connection.closed, close, broker: broker.context };
        try {
          return await this.faults.apply(request, () => broker.handleRequest(frame, connection, turn));
        } finally {
          activity.notifyWaiters();
        }
      },
      handshake: clientListener.tls?.handshake,
    });
    return listener;
  }

  async #createServer(base: Base, { nodeId, server, incarnation }: NodeStart): Promise<BrokerServer> {
    const { time, clusterId, addresses, clientListener } = this.around;
    const platform = { ...base.platform, clock: time, timers: incarnation.timers(time) };
    // Disable retention until the topic's own configuration is known.
    const config = { ...DEFAULT_LOG_CONFIG, retentionMs: undefined, retentionBytes: undefined };
    const logs = await openLogDirectory({
      pageCache: undefined,
      ...platform,
      path: base.dir,
      config,
      verify: undefined,
    });
    if (!logs.ok) throw new Error(logs.error.message);
    this.logs = logs.value;
    const channel = () => createActiveControllerChannel({ ...base, bootstrap: [CONTROLLER] });
    const { protocol, sasl } = clientListener;
    const address = { host: addresses.advertisedHost, port: this.#port };
    const listeners = [
      // With TLS or SASL this listener has no socket: only the in-memory requests of the probes use it.
      { name: 'PLAINTEXT', ...address, securityProtocol: 'PLAINTEXT' },
      ...(protocol === 'PLAINTEXT' ? [] : [{ name: protocol, ...address, securityProtocol: protocol }]),
      { name: 'INTERNAL', ...base.serviceHost.endpoint, securityProtocol: 'PLAINTEXT' },
    ] as const;
    const rack = server.string('broker.rack');
    return new BrokerServer({
      ...base,
      remoteStore: undefined,
      restoreStore: undefined,
      backupCipher: undefined,
      oldBackupCipher: undefined,
      sourceAccess: undefined,
      platform,
      controllerChannel: channel(),
      lifecycleChannel: channel(),
      controllers: [CONTROLLER],
      config: {
        nodeId,
        clusterId,
        server,
        listeners,
        interBrokerListenerName: 'INTERNAL',
        limits: DEFAULT_BROKER_LIMITS,
        ...(rack !== undefined && { rack }),
      },
      logDirectories: [{ ...base.directory, logs: logs.value }],
      stateDir: base.dir,
      requestHandler: (context) =>
        createApiHandler(context, {
          deriveScramKeys,
          logins: (name) => (name === protocol ? sasl : undefined),
          logging: undefined,
          audit: (event) => platform.logger.info('audit event', { ...event }),
          admitChange: () => true,
        }),
      registrar: undefined,
      onConfigured() {},
    });
  }
}
