import type { NodeConfig } from '@milena/config';
import { withoutDynamicConfigs } from '@milena/config-schema';
import {
  admissionLimits,
  ConnectionAdmission,
  dynamicAdmissionLimits,
  type AdmissionLimits,
} from '@milena/connection-admission';
import { createActiveControllerChannel, createQuorumLeaderChannel } from '@milena/controller-client';
import type { ControllerServer } from '@milena/controller-server';
import { createControllerApiHandler } from '@milena/kafka-apis/controller-apis';
import { connectionLimits, KafkaListener } from '@milena/kafka-listener';
import { invariant, type Uuid } from '@milena/model';
import { deriveScramKeys } from '@milena/platform-node';
import type { GrpcServer } from '@milena/rpc';
import { clientConnectionsMax, type NodeSecurity, type RoleOptions, type ServiceNode } from '@milena/service-process';

/** The parts of a controller process that its Kafka APIs use. */
export interface AdminClientsOptions extends Pick<RoleOptions, 'nodeService'> {
  readonly config: NodeConfig;
  readonly security: NodeSecurity;
  readonly clusterId: Uuid;
  readonly node: ServiceNode;
  readonly controller: ControllerServer;
  /** The server of the controller listener; it must not be started yet. */
  readonly server: GrpcServer;
}

/** Serves the Kafka protocol on the controller listener. */
export interface AdminClients {
  /** Lets requests in flight finish for at most `drainMs`, then closes the connections. */
  stop(drainMs: number): Promise<void>;
}

/** Serves Kafka's admin clients on the controller listener (KIP-919). */
export function serveAdminClients(options: AdminClientsOptions): AdminClients {
  const { config, security, clusterId, node, controller, server } = options;
  const { platform, connector, metadataLog } = node;
  const { nodeId, listeners } = config;
  invariant(listeners.controller !== undefined, 'a controller must have a controller listener', { nodeId });
  const { name, bind } = listeners.controller;
  const quorumAccess = { platform, connector, metadataLog, bootstrap: config.quorum.bootstrap };
  const controllerChannel = createActiveControllerChannel(quorumAccess);
  const quorum = createQuorumLeaderChannel(quorumAccess);
  const handleRequest = createControllerApiHandler(
    {
      nodeId,
      clusterId,
      config,
      platform,
      controllerChannel,
      quorum,
      image: () => controller.committedImage(),
      leaderId: () => metadataLog.leader().leaderId,
      // Admin clients send changes to the active controller, whose image contains a change before it responds.
      waitForMetadata: (offset) => Promise.resolve(controller.committedImage().provenance.offset >= offset),
    },
    {
      deriveScramKeys,
      logging: options.nodeService,
      audit: security.audit,
      admitChange: security.auditLog.admitChange,
      logins: () => undefined,
    },
  );
  const limits = controllerLimits(config, controller);
  const listener = new KafkaListener({
    name,
    ...bind,
    logger: platform.logger,
    meter: platform.meter,
    // A controller that has not caught up with the metadata log lacks ACLs, and must not authorize anything.
    handle: (frame, connection, turn) =>
      controller.isReady()
        ? handleRequest(frame, connection, turn)
        : Promise.reject(
            new Error('the controller has no known quorum leader, or has not caught up with the metadata log'),
          ),
    limits: connectionLimits(config.server),
    admission: new ConnectionAdmission({ listener: name, limits, isShared: true, ...platform, ipThrottleMs: () => 0 }),
    handshake: undefined,
  });
  server.share(security.kafkaClients(name, listener.startShared()));
  return {
    async stop(drainMs) {
      await listener.stop(drainMs);
      controllerChannel.close();
      quorum.close();
    },
  };
}

/**
 * The connection limits of the controller listener, which follow the dynamic configs of a dedicated controller's own
 * node id. Dynamic configs that are meant for brokers do not apply, so that they cannot lock the voters out.
 */
function controllerLimits(config: NodeConfig, controller: ControllerServer): AdmissionLimits {
  const { server, nodeId, roles } = config;
  const capacity = clientConnectionsMax(config);
  let appliedImage: ReturnType<ControllerServer['committedImage']> | undefined;
  let limits = admissionLimits(withoutDynamicConfigs(server), capacity);
  const current = (): AdmissionLimits => {
    const image = controller.committedImage();
    if (roles.broker || image === appliedImage) return limits;
    appliedImage = image;
    limits = dynamicAdmissionLimits(server, image.config({ type: 'BROKER', name: `${nodeId}` }), capacity);
    return limits;
  };
  return {
    get connectionsMax() {
      return current().connectionsMax;
    },
    connectionsPerIpMax: (ip) => current().connectionsPerIpMax(ip),
    // The connection creation rate limit must not delay a Raft election.
    creationRateMax: Infinity,
  };
}
