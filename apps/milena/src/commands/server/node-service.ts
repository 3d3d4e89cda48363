import { createBrokerProcess } from '@milena/broker-process';
import { createControllerProcess } from '@milena/controller-process';
import { GatewayProcess } from '@milena/gateway-process';
import { STATELESS_ROLES, type StatelessRole } from '@milena/model';
import { SchemaRegistryProcess } from '@milena/schema-registry-process';
import {
  createServicePlatform,
  createObserverNode,
  type ServiceNode,
  type ServiceParts,
} from '@milena/service-process';
import type { Service } from '@milena/telemetry';
import { ZookeeperProcess } from '@milena/zookeeper-process';

const FRONT_ENDS: Readonly<Record<StatelessRole, new (parts: ServiceParts & { node: ServiceNode }) => Service>> = {
  gateway: GatewayProcess,
  zookeeper: ZookeeperProcess,
  registry: SchemaRegistryProcess,
};

/** The part of a node that starts first and stops last: its metadata log, alone or as part of the controller. */
interface NodeBase {
  readonly node: ServiceNode;
  readonly controller: Service | undefined;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Combines the configured roles into one service with one node id and one metadata log. The node is a voter if it has
 * the controller role, otherwise an observer. The stateless roles listen immediately; the broker listens after log
 * recovery. In ZooKeeper mode the service is only the broker.
 */
export function createNodeService(parts: ServiceParts): Service {
  const { roles, zookeeper } = parts.config;
  if (zookeeper !== undefined) return createBrokerProcess(parts);
  const base = createNodeBase(parts);
  const shared = { ...parts, node: base.node };
  const broker = roles.broker ? createBrokerProcess(shared) : undefined;
  const frontEnds = STATELESS_ROLES.filter((role) => roles[role]).map((role) => new FRONT_ENDS[role](shared));
  const services: readonly Service[] = [base.controller, broker, ...frontEnds].filter((each) => each !== undefined);
  // The restart check of a broker includes the quorum if the node is also a voter.
  const replica: Service | undefined = broker ?? base.controller;
  let isStopping = false;
  return {
    isReady: () => services.every((service) => service.isReady()),
    whyNotReady: () => services.find((service) => !service.isReady())?.whyNotReady(),
    checkRestart: replica?.checkRestart?.bind(replica),
    whyNotInSync:
      replica &&
      (() => (isStopping ? 'the node is stopping' : (base.controller?.whyNotInSync?.() ?? broker?.whyNotInSync()))),
    async start() {
      // The broker's lock on the log directory also protects the metadata log in it.
      await broker?.open();
      await Promise.all(frontEnds.map((service) => service.start()));
      if (isStopping) return;
      await base.start();
      await broker?.start();
    },
    async stop(onProgress) {
      isStopping = true;
      await Promise.all(frontEnds.map((service) => service.stop(onProgress)));
      await broker?.stop(onProgress);
      await base.stop();
    },
  };
}

function createNodeBase(parts: ServiceParts): NodeBase {
  const { config, outputs } = parts;
  if (config.roles.controller) {
    const isDirLocked = config.roles.broker && config.dataDirs.includes(config.metadataDir);
    const controller = createControllerProcess({ ...parts, isDirLocked });
    return { node: controller.node, controller, start: () => controller.start(), stop: () => controller.stop() };
  }
  const node = createObserverNode({ ...parts, platform: createServicePlatform(config, outputs) });
  const { metadataLog } = node;
  let starting: Promise<void> | undefined;
  return {
    node,
    controller: undefined,
    async start() {
      // With an unformatted directory, this waits until the quorum has reported the cluster id. Only a broker must wait
      // for that.
      starting = metadataLog.start();
      if (config.roles.broker) await starting;
      else starting.catch(parts.onFatal);
    },
    async stop() {
      await metadataLog.stop();
      await starting?.catch(() => undefined);
    },
  };
}
