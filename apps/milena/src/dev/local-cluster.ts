import { createBrokerProcess } from '@milena/broker-process';
import { createControllerProcess } from '@milena/controller-process';
import { SERVICES, unreachable, type ProcessRole } from '@milena/model';
import { createMonitoredService, nodeNameInTraces, type CreateService } from '@milena/service-process';
import { createServiceTelemetry, type Service } from '@milena/telemetry';
import type { DevCluster } from './dev-cluster';
import { STOP_ORDER } from './dev-kinds';
import type { DevNode } from './dev-node';

interface Running {
  readonly role: ProcessRole;
  readonly id: number;
  readonly service: Service;
}

/**
 * Runs all nodes in this process. They still communicate by gRPC over loopback. The controller and the broker start
 * first; the code of the other services is loaded while the quorum elects a leader.
 */
export function startLocalCluster(nodes: readonly DevNode[], environment: NodeJS.ProcessEnv): DevCluster {
  let fail: (error: unknown) => void = () => undefined;
  const failed = new Promise<never>((_, reject) => (fail = reject));
  failed.catch(() => undefined);
  let isStopping = false;
  const running: Running[] = [];

  async function run(node: DevNode): Promise<void> {
    const create = await creatorOf(node.role);
    if (isStopping) return;
    const { role, id, config } = node;
    const tracesPerSecond = config.server.number('tracing.requests.per.second');
    const telemetry = createServiceTelemetry({
      service: SERVICES[role].app,
      nodeName: nodeNameInTraces(config),
      nodeId: id,
      pretty: false,
      tracesPerSecond,
      environment,
    });
    const service = createMonitoredService({ config, telemetry, create, onFatal: endOnFatal });
    running.push({ role, id, service });
    await service.start();
  }

  async function stop(onProgress: () => void): Promise<void> {
    isStopping = true;
    for (const roles of STOP_ORDER) {
      const together = running.filter(({ role }) => roles.includes(role));
      onProgress();
      await Promise.all(together.map(({ service }) => service.stop(onProgress)));
    }
  }

  for (const node of nodes) run(node).catch(fail);
  const argv = [process.execPath, ...process.argv.slice(1)];
  const processes = nodes.map((node) => ({ ...node, pid: process.pid, argv, cwd: process.cwd() }));
  const isReady = (id: number) => running.find((each) => each.id === id)?.service.isReady() === true;
  const probe = ({ id }: DevNode) => ({ isReady: () => Promise.resolve(isReady(id)), close: () => undefined });
  return { processes, failed, probe, stop };
}

async function creatorOf(role: ProcessRole): Promise<CreateService> {
  switch (role) {
    case 'controller':
      return createControllerProcess;
    case 'broker':
      return createBrokerProcess;
    case 'gateway': {
      const { GatewayProcess } = await import('@milena/gateway-process');
      return (options) => new GatewayProcess(options);
    }
    case 'zookeeper': {
      const { ZookeeperProcess } = await import('@milena/zookeeper-process');
      return (options) => new ZookeeperProcess(options);
    }
    case 'registry': {
      const { SchemaRegistryProcess } = await import('@milena/schema-registry-process');
      return (options) => new SchemaRegistryProcess(options);
    }
    default:
      return unreachable(role);
  }
}

/** Throws outside any promise, so that the error ends the process as an uncaught exception. */
function endOnFatal(error: unknown): void {
  process.nextTick(() => {
    throw error;
  });
}
