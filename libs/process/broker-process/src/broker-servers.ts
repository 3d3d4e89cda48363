import {
  createApiHandler,
  createConnectionQuota,
  DEFAULT_BROKER_LIMITS,
  BrokerServer,
  type BrokerServerOptions,
} from '@milena/broker-server';
import { replicaFetchRpc } from '@milena/cluster-protocol';
import type { NodeConfig } from '@milena/config';
import { withoutDynamicConfigs } from '@milena/config-schema';
import { admissionLimits, ConnectionAdmission, type AdmissionLimits } from '@milena/connection-admission';
import { createActiveControllerChannel, type ActiveControllerChannel } from '@milena/controller-client';
import { connectionLimits, KafkaListener, type KafkaListenerOptions } from '@milena/kafka-listener';
import { invariant } from '@milena/model';
import { deriveScramKeys } from '@milena/platform-node';
import type { MetadataLog, MetaProperties } from '@milena/raft-driver';
import {
  createGrpcServer,
  createHealthService,
  listenErrorText,
  type GrpcServer,
  type HealthService,
} from '@milena/rpc';
import { clientConnectionsMax, type NodeSecurity, type RoleOptions } from '@milena/service-process';
import { readAbandonedReplicas } from './abandoned-metadata';
import { brokerListeners } from './broker-listeners';
import { registerIdleGauges } from './idle-gauges';
import type { MetadataSource } from './metadata-source';
import type { OpenedLogs } from './open-logs';
import type { RemoteStores } from './open-remote-stores';
import type { RequestGate } from './request-gate';
import { createSourceAccess } from './source-access';

/** Maximum size of an inter-broker gRPC message. A single record batch may exceed every fetch limit. */
const PEER_MESSAGE_BYTES_MAX = 128 * 1024 * 1024;

/** The servers of a broker, for clients and for other brokers. Created after the logs are open. */
export interface BrokerServers {
  readonly broker: BrokerServer;
  readonly metadataLog: MetadataLog;
  readonly grpc: GrpcServer;
  readonly health: HealthService;
  readonly listeners: readonly KafkaListener[];
  /** The entry of `listeners` that shares its port with the gRPC server. */
  readonly interBrokerListener: KafkaListener;
  readonly channels: readonly ActiveControllerChannel[];
}

export interface BrokerServersOptions extends Pick<RoleOptions, 'nodeService'> {
  readonly config: NodeConfig;
  readonly security: NodeSecurity;
  readonly storage: MetaProperties;
  readonly metadata: MetadataSource;
  readonly logs: OpenedLogs;
  readonly remoteStores: RemoteStores;
  readonly gate: RequestGate;
  readonly onFatal: (error: unknown) => void;
}

/** Creates the servers of a broker without binding their ports. */
export function createBrokerServers(options: BrokerServersOptions): BrokerServers {
  const { config, security, storage, metadata, logs, onFatal } = options;
  const { platform, connector } = metadata;
  const { peer } = config.listeners;
  invariant(peer !== undefined, 'a broker must have an inter-broker listener', { nodeId: config.nodeId });
  const health = createHealthService();
  const grpc = createGrpcServer({
    ...peer.bind,
    ...platform,
    identify: undefined,
    checkHeaders: undefined,
    ...security.serverOptions(peer.name),
    health,
    framedMethod: replicaFetchRpc.method,
    maxReceiveBytes: PEER_MESSAGE_BYTES_MAX,
  });
  const { metadataLog, registrar } = metadata.follow(storage, grpc);
  const bootstrap = config.quorum.bootstrap;
  const channel = () => createActiveControllerChannel({ platform, connector, metadataLog, bootstrap });
  const controllerChannel = channel();
  const lifecycleChannel = channel();
  const broker = new BrokerServer({
    platform,
    config: brokerConfig(options, peer.name),
    metadataLog,
    registrar,
    controllerChannel,
    lifecycleChannel,
    controllers: bootstrap,
    connector,
    serviceHost: grpc,
    ...logs,
    ...options.remoteStores,
    sourceAccess: createSourceAccess(config),
    stateDir: config.metadataDir,
    abandonedReplicas: readAbandonedReplicas(platform, config.metadataDir),
    requestHandler: (context) =>
      createApiHandler(context, {
        deriveScramKeys,
        logging: options.nodeService,
        audit: security.audit,
        admitChange: security.auditLog.admitChange,
        logins: (name) => security.saslAuthenticator(name),
      }),
    onConfigured: (server) => {
      for (const [name, admission] of admissions) admission.limits = listenerLimits(config, server, name);
    },
    onFatal,
    staysWithoutLogs: hasOtherRoles(config),
  });
  const ipThrottleMs = createConnectionQuota(broker.context);
  const admissions = new Map<string, ConnectionAdmission>();
  const listeners = config.listeners.clients.map(({ name, bind }) => {
    const limits = listenerLimits(config, config.server, name);
    const isShared = name === peer.name;
    const admission = new ConnectionAdmission({ listener: name, limits, isShared, ipThrottleMs, ...platform });
    admissions.set(name, admission);
    return clientListener(options, broker, { name, ...bind, admission });
  });
  const interBrokerListener = listeners[config.listeners.clients.indexOf(peer)];
  invariant(interBrokerListener !== undefined, 'the inter-broker listener must be one of the client listeners', {
    listener: peer.name,
  });
  grpc.share(security.kafkaClients(peer.name, interBrokerListener.startShared()));
  registerIdleGauges(platform.meter);
  const channels = [controllerChannel, lifecycleChannel];
  return { broker, metadataLog, grpc, health, listeners, interBrokerListener, channels };
}

function brokerConfig(
  { config, storage }: BrokerServersOptions,
  interBrokerListenerName: string,
): BrokerServerOptions['config'] {
  return {
    nodeId: config.nodeId,
    clusterId: storage.clusterId,
    listeners: brokerListeners(config.listeners),
    interBrokerListenerName,
    ...(config.rack === undefined ? {} : { rack: config.rack }),
    server: config.server,
    limits: DEFAULT_BROKER_LIMITS,
  };
}

/**
 * The connection limits of a listener. As in Kafka, the creation rate limit does not apply to the inter-broker listener
 * if there are other listeners.
 */
function listenerLimits(config: NodeConfig, server: NodeConfig['server'], name: string): AdmissionLimits {
  const { peer, clients } = config.listeners;
  const limits = admissionLimits(withoutDynamicConfigs(server), clientConnectionsMax(config));
  return name === peer?.name && clients.length > 1 ? { ...limits, creationRateMax: Infinity } : limits;
}

function clientListener(
  { config, security, gate }: BrokerServersOptions,
  broker: BrokerServer,
  listener: Pick<KafkaListenerOptions, 'name' | 'host' | 'port' | 'admission'>,
): KafkaListener {
  const { name } = listener;
  const { logger, meter } = broker.context.platform;
  const { hasSasl, keys } = config.security(name);
  const saslBytesMax = keys().number('sasl.server.max.receive.size');
  const requestBytesMax = saslBytesMax < 0 ? config.server.number('socket.request.max.bytes') : saslBytesMax;
  const beforeLogin = { requestBytesMax };
  return new KafkaListener({
    ...listener,
    logger,
    meter,
    handshake: name === config.listeners.peer?.name ? undefined : security.handshake(name),
    handle: async (frame, connection, turn) => {
      await gate.passed();
      return broker.handleRequest(frame, connection, turn);
    },
    limits: { ...connectionLimits(config.server), ...(hasSasl && { beforeLogin }) },
  });
}

function hasOtherRoles({ roles }: NodeConfig): boolean {
  return Object.entries(roles).some(([role, isSet]) => isSet && role !== 'broker');
}

/** Binds the inter-broker listener, then the client listeners. Throws an error that names the port if one is in use. */
export async function listen(servers: BrokerServers, { listeners: { peer } }: NodeConfig): Promise<void> {
  const { grpc, listeners, interBrokerListener } = servers;
  await grpc.start().catch((cause: unknown) => {
    throw new Error(listenErrorText(cause, peer?.bind ?? { host: '', port: 0 }), { cause });
  });
  for (const listener of listeners) if (listener !== interBrokerListener) await listener.start();
}
