// Runs a Kubernetes node or a Docker engine in namespaces and cgroups of its own, so that several fit on one machine.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, until, withDetails } from '../process.ts';

/** Whether the kernel has a cgroups v1 hierarchy for each controller, as supervise.sh requires. */
export const hasCgroupsV1 = () =>
  existsSync('/proc/self/cgroup') && /^\d+:cpuacct:/m.test(readFileSync('/proc/self/cgroup', 'utf8'));

/** The last lines of the logs in the state directory. */
function recentLogs(state: string) {
  const names = existsSync(state) ? readdirSync(state).filter((name) => name.endsWith('.log')) : [];
  const tail = (name: string) => readFileSync(join(state, name), 'utf8').trim().split('\n').slice(-5).join('\n');
  return names.map((name) => `--- ${name}\n${tail(name)}`).join('\n');
}

/**
 * Starts `script` with the directories `path` in front of its PATH, waits until it has created the file `started` in
 * its state directory, and returns the result of `connect`. All its processes end and its files are removed on
 * `stop()`, when this process ends, or after `lifetimeMs`.
 * @param connect `pid` is a target for nsenter.
 */
export async function startInNamespaces<Clients extends object>(
  { name, script, path, lifetimeMs }: { name: string; script: string; path: string[]; lifetimeMs: number },
  connect: (started: { state: string; pid: string }) => Promise<Clients>,
): Promise<Clients & { stop: () => Promise<void> }> {
  const state = mkdtempSync(join(tmpdir(), `milena-${name}-`));
  const args = [join(import.meta.dirname, 'supervise.sh'), script, state, `${Math.ceil(lifetimeMs / 1000)}`];
  // The supervisor does not inherit the case's environment, so the runner does not kill it before it has cleaned up.
  const env = { PATH: [...path, process.env.PATH].join(':'), HOME: state };
  const supervisor = spawn('bash', args, { env, detached: true, stdio: ['pipe', 'ignore', 'inherit'] });
  const exited = once(supervisor, 'exit');
  async function stop() {
    supervisor.stdin.destroy();
    await exited;
    expect(supervisor.exitCode === 0, `failed to clean up after ${name}`);
  }
  try {
    await until(`${name} to start`, 180_000, () => {
      expect(supervisor.exitCode === null, 'supervise.sh has exited');
      return existsSync(join(state, 'started'));
    });
    return { ...(await connect({ state, pid: readFileSync(join(state, 'pid'), 'utf8').trim() })), stop };
  } catch (error) {
    const logs = recentLogs(state);
    await stop();
    throw withDetails(error, logs);
  }
}
