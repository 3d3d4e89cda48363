// Machines as containers in which systemd is process 1. Each runs sshd and the firewall of network.ts.
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { DockerEngine } from '../docker.ts';
import { until, type RunOptions } from '../process.ts';
import { deniedConnectionsBy, firewallOf, OPERATOR_ADDRESS } from './network.ts';

interface JournalEntry {
  MESSAGE_ID: string;
  UNIT: string;
  __REALTIME_TIMESTAMP: string;
}

export type Machines = ReturnType<typeof defineMachines>;

/** The gateway of the machines' network. Clients run outside the containers, and so connect from this address. */
const CLIENTS = { roles: ['clients'], address: '10.77.0.1' };
const WITHIN_MS = 240_000;

/** What systemd needs to build the sandbox of a unit, and nft to load the firewall. */
const FOR_SYSTEMD = [
  ...['--cap-add', 'SYS_ADMIN', '--cap-add', 'NET_ADMIN', '--env', 'container=docker'],
  ...['--security-opt', 'seccomp=unconfined', '--security-opt', 'apparmor=unconfined'],
  ...['--tmpfs', '/run', '--tmpfs', '/run/lock', '--volume', '/sys/fs/cgroup/systemd:/sys/fs/cgroup/systemd'],
];

/** The MESSAGE_ID with which systemd logs each event of a unit. */
export const UNIT_EVENTS = {
  start: '39f53479d3a045ac8e11786248231fbf',
  stop: 'de5b426a63be47a7b6ac3eaac82e2f6f',
  failure: 'd9b373ed55a64feb8242e02dbe79a49c',
};

type RunOnMachine = (name: string, script: string, options?: RunOptions) => Promise<{ stdout: string }>;

const untilBooted = (run: RunOnMachine, name: string) =>
  until(`${name} to boot`, WITHIN_MS, async () => {
    const { stdout } = await run(name, 'systemctl is-system-running --wait', { anyExit: true });
    // A unit that needs hardware may fail in a container.
    return /^(running|degraded)$/m.test(stdout);
  });

async function eventsOf(run: RunOnMachine, name: string) {
  const matches = Object.values(UNIT_EVENTS).map((id) => `MESSAGE_ID=${id}`);
  const { stdout } = await run(name, `journalctl --merge --output json ${matches.join(' ')}`);
  const entries: JournalEntry[] = stdout
    .split('\n')
    .flatMap((line) => (line.includes('"UNIT":"milena-') ? [JSON.parse(line)] : []));
  return entries.map(({ MESSAGE_ID: id, UNIT: unit, __REALTIME_TIMESTAMP: timeUs }) => {
    const event = Object.entries(UNIT_EVENTS).find(([, each]) => each === id)?.[0];
    return { timeUs: Number(timeUs), text: `${event} ${name} ${basename(unit, '.service')}` };
  });
}

/**
 * Returns the machines, which `boot` creates and `remove` removes. The operator has a machine too, named `operator`.
 * @param wanted The roles are those of the table of ports.
 * @param directory A temporary directory with a unique name.
 */
export function defineMachines(engine: DockerEngine, wanted: { name: string; roles: string[] }[], directory: string) {
  const { docker } = engine;
  const hosts = wanted.map((host, index) => ({ ...host, address: `10.77.0.${index + 2}` }));
  const everyMachine = [...hosts, { name: 'operator', address: OPERATOR_ADDRESS }];
  const network = basename(directory);
  const containerOf = (name: string) => `${network}-${name}`;
  const hostsFile = join(directory, 'hosts');

  function run(name: string, script: string, options?: RunOptions) {
    const args = ['exec', '--interactive', '--workdir', '/root', containerOf(name), 'bash', '-euo', 'pipefail', '-c'];
    return docker([...args, script], { timeoutMs: WITHIN_MS, ...options });
  }

  async function boot() {
    const image = await engine.loadBaseImage('systemd');
    await docker(['network', 'create', '--subnet', '10.77.0.0/24', '--gateway', CLIENTS.address, network]);
    const names = hosts.flatMap(({ name, address }) => ['--add-host', `${name}:${address}`]);
    for (const { name, address } of everyMachine) {
      const identity = ['--name', containerOf(name), '--hostname', name.split('.')[0]!, '--ip', address];
      const options = [...identity, '--network', network, ...names, ...FOR_SYSTEMD];
      await docker(['run', '--detach', ...options, image, '/lib/systemd/systemd']);
      await untilBooted(run, name);
    }
    const { stdout: key } = await run('operator', 'ssh-keygen -qt ed25519 -N "" -f .ssh/id_ed25519; cat .ssh/*.pub');
    for (const host of hosts) {
      await run(host.name, 'cat > .ssh/authorized_keys', { input: key });
      const input = firewallOf(host, [CLIENTS, ...hosts]);
      await run(host.name, 'cat > /etc/nftables.conf; systemctl enable --now nftables', { input });
      await run('operator', `ssh-keyscan -t ed25519 ${host.name} >> .ssh/known_hosts`);
    }
    writeFileSync(hostsFile, (await run('operator', 'cat /etc/hosts')).stdout);
  }

  const onEachHost = <Result>(action: (host: { name: string }) => Promise<Result>) => Promise.all(hosts.map(action));
  const withHostNames = ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', hostsFile];

  return {
    boot,
    /** Runs a bash script as root in /root of a machine. */
    run,
    /** Copies the contents of a directory to /root of a machine. */
    upload: (name: string, from: string) =>
      docker(['cp', `${from}/.`, `${containerOf(name)}:/root`], { timeoutMs: WITHIN_MS }),
    /** The command line that runs the program after it as a client of the hosts. */
    clientLauncher: [...engine.launcher, ...withHostNames],
    /** Completes a reboot, which only stops a container. The kernel, and so the page cache and the boot id, remain. */
    async completeReboot(name: string) {
      await docker(['wait', containerOf(name)], { timeoutMs: WITHIN_MS });
      await docker(['start', containerOf(name)]);
      await untilBooted(run, name);
    },
    /** The events of Milena's units on all hosts in their order, such as `stop broker-1.example.com milena-broker`. */
    events: async () =>
      (await onEachHost(({ name }) => eventsOf(run, name)))
        .flat()
        .sort((left, right) => left.timeUs - right.timeUs)
        .map(({ text }) => text),
    /** The connections that the firewalls have denied since each host has booted, as `{ from, to, port }`. */
    async deniedConnections() {
      const deniedBy = async (host: { name: string }) => {
        const denied = await deniedConnectionsBy((command) => run(host.name, command.join(' ')));
        return denied.map((connection) => ({ ...connection, to: host.name }));
      };
      return (await onEachHost(deniedBy)).flat();
    },
    /** The end of the journal of every host. */
    async recentLogs() {
      const command = 'journalctl --merge --unit "milena-*" --lines 8';
      return (await onEachHost(({ name }) => run(name, command, { anyExit: true })))
        .map(({ stdout }) => stdout)
        .join('\n');
    },
    async remove() {
      await docker(['rm', '--force', ...everyMachine.map(({ name }) => containerOf(name))], { anyExit: true });
      await docker(['network', 'rm', network], { anyExit: true });
    },
  };
}
