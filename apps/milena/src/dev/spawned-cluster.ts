import type { ChildProcess } from 'node:child_process';
import { CommandFailure } from '@milena/cli-runtime';
import { parseEndpoint, SERVICES } from '@milena/model';
import { shutdownStallTimeoutMs, stopChild } from '@milena/telemetry';
import { restartCommand } from './command-line';
import type { DevCluster, DevProcess } from './dev-cluster';
import { devKind, STOP_ORDER } from './dev-kinds';
import type { DevNode } from './dev-node';
import { createHealthProbe } from './readiness-probe';
import { serviceArgv, spawnService } from './service-child';

const HOUR_MS = 3_600_000;

interface Child {
  readonly process: DevProcess;
  readonly handle: ChildProcess;
}

/**
 * Starts all nodes concurrently, each in its own process. A node that exits is not restarted; its command line is
 * printed to stderr.
 */
export function startSpawnedCluster(nodes: readonly DevNode[], environment: NodeJS.ProcessEnv): DevCluster {
  let stopping = false;
  let fail: (error: Error) => void = () => undefined;
  const failed = new Promise<never>((_, reject) => (fail = reject));
  failed.catch(() => undefined);
  // Keep this process alive even if all nodes exit: it holds their port reservations, so that they can be restarted.
  const staying = setInterval(() => undefined, HOUR_MS);

  function onExit({ process: ended }: Child, how: string): void {
    if (stopping) return;
    const { role, id, pid, argv } = ended;
    process.stderr.write(
      `milena: ${role} ${id} (pid ${pid}) exited (${how}); start it again with: ${restartCommand(argv, environment)}\n`,
    );
    fail(new CommandFailure(1, `${role} ${id} exited (${how}) before the cluster was ready`));
  }

  const children = nodes.map((node) => {
    const child = spawnNode(node, environment);
    child.handle.on('error', (error) => onExit(child, error.message));
    child.handle.on('exit', (code, signal) => onExit(child, signal ?? `code ${code}`));
    return child;
  });

  async function stop(onProgress: () => void): Promise<void> {
    stopping = true;
    clearInterval(staying);
    for (const roles of STOP_ORDER) {
      const together = children.filter((child) => roles.includes(child.process.role));
      const stallTimeoutMs = shutdownStallTimeoutMs({ isBroker: roles.includes('broker'), level: 1 });
      onProgress();
      await Promise.all(together.map(({ handle }) => stopChild(handle, { stallTimeoutMs, onProgress })));
    }
  }

  const probe: DevCluster['probe'] = ({ role, listeners }, security) =>
    createHealthProbe(parseEndpoint(listeners[devKind(role).grpc] ?? '') ?? { host: '', port: 0 }, security);
  return { processes: children.map((child) => child.process), failed, probe, stop };
}

function spawnNode(node: DevNode, env: NodeJS.ProcessEnv): Child {
  const argv = serviceArgv(SERVICES[node.role].app, '--config', node.configFile);
  const handle = spawnService(argv, env);
  return { handle, process: { ...node, pid: handle.pid ?? 0, argv, cwd: process.cwd() } };
}
