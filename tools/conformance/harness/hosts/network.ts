// Hosts as network namespaces on one bridge, each with a firewall. The runner's own namespace is the operator's host.
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { capture, expect, run, type RunOptions } from '../process.ts';
import { readPortTable } from './port-table.ts';

export interface Host {
  name: string;
  roles: string[];
  address: string;
  namespace: string;
}

/** The address of the runner. No fault applies to it, except a delay on the other host's link. */
export const OPERATOR_ADDRESS = '10.77.0.254';

const CUT_MS_MAX = 3_600_000;
const NFT_TIMEOUT_MS = 60_000;

/** What a host does with the TCP packets that a cut keeps from it. */
const VERDICTS = {
  drop: 'counter name hits drop',
  reject: 'counter name hits reject with icmp type admin-prohibited',
  // The resets that the other side's rule sends must pass.
  reset: 'tcp flags & rst == 0 counter name hits reject with tcp reset',
};

/**
 * The arguments that run a command on a host. `ip netns exec` would also copy the mounts, and so keep every volume
 * mounted for as long as the command runs.
 */
export const onHost = (host: Host, ...command: string[]) => ['nsenter', `--net=${host.namespace}`, ...command];

function runOn(host: Host, command: string[], options?: RunOptions) {
  const [program, ...args] = onHost(host, ...command);
  return run(program!, args, options);
}

const nft = (host: Host, script: string) => runOn(host, ['nft', '--file', '-'], { input: script });

/**
 * Starts nft, and returns the function that makes it run `script`. Starting a process blocks the runner, so starting
 * one for each host at the end of a cut would prolong the cut on busy cores.
 */
function prepareNft(host: Host, script: string) {
  const { promise: stdin, resolve: input } = Promise.withResolvers<Writable>();
  const exited = runOn(host, ['nft', '--file', '-'], { input, timeoutMs: CUT_MS_MAX });
  // The caller gets an early failure when it runs the script.
  exited.catch(() => {});
  return async () => {
    (await stdin).end(script);
    const overdue = delay(NFT_TIMEOUT_MS, 'overdue', { ref: false });
    expect(
      (await Promise.race([exited, overdue])) !== 'overdue',
      `nft on ${host.name} has not run "${script}" in time`,
    );
  };
}

const addressesOf = (hosts: readonly Pick<Host, 'address'>[]) =>
  `{ ${hosts.map(({ address }) => address).join(', ')} }`;

/** The nft rules that open SSH and the ports of the manual on `host`, each only for those of `hosts` that use it. */
export function firewallOf(host: Pick<Host, 'roles'>, hosts: readonly Pick<Host, 'roles' | 'address'>[]) {
  const sources = [...hosts, { roles: ['operator'], address: OPERATOR_ADDRESS }];
  const open = readPortTable()
    .filter(({ roles }) => roles.some((role) => host.roles.includes(role)))
    .map(({ ports, sourceRoles }) => {
      const allowed = sources.filter(({ roles }) => roles.some((role) => sourceRoles.includes(role)));
      return `tcp dport { ${ports} } ip saddr ${addressesOf(allowed)} accept`;
    });
  return `table ip firewall {
    set denied { type ipv4_addr . inet_service; flags dynamic; }
    chain input {
      type filter hook input priority 0;
      iif lo accept
      tcp dport 22 ip saddr ${OPERATOR_ADDRESS} accept
      ${open.join('\n')}
      tcp flags & (syn | ack) == syn add @denied { ip saddr . tcp dport } drop
    }
  }`;
}

/**
 * Creates the hosts. They disappear with the runner's network and mount namespaces.
 * @param wanted The roles are those of the table of ports.
 * @param directory Where the namespaces are mounted.
 */
export async function createHosts(wanted: { name: string; roles: string[] }[], directory: string): Promise<Host[]> {
  const ip = (commands: string[]) => ({ input: `${commands.join('\n')}\n` });
  const bridge = ['link add lan type bridge', `addr add ${OPERATOR_ADDRESS}/24 dev lan`, 'link set lan up'];
  await run('ip', ['-batch', '-'], ip(['link set lo up', ...bridge]));
  const hosts = wanted.map(({ name, roles }, index) => ({
    name,
    roles,
    address: `10.77.0.${index + 1}`,
    namespace: join(directory, `${name}.net`),
  }));
  for (const [index, host] of hosts.entries()) {
    writeFileSync(host.namespace, '');
    await run('unshare', [`--net=${host.namespace}`, 'true']);
    // The name of a host may be too long for a link.
    const link = `link add name host${index} type veth peer name eth0 netns ${host.namespace}`;
    await run('ip', ['-batch', '-'], ip([link, `link set dev host${index} master lan up`]));
    const setUp = ['link set lo up', `addr add ${host.address}/24 dev eth0`, 'link set eth0 up'];
    await runOn(host, ['ip', '-batch', '-'], ip(setUp));
    await nft(host, firewallOf(host, hosts));
  }
  // Java looks up the name of each address that it connects to, and no name server can be reached.
  const names = [`127.0.0.1 localhost ${hostname()}`, ...hosts.map(({ address, name }) => `${address} ${name}`)];
  writeFileSync(join(directory, 'hosts'), `${names.join('\n')}\n`);
  await run('mount', ['--bind', join(directory, 'hosts'), '/etc/hosts']);
  return hosts;
}

/** The connections that the firewall of `host` has denied, as `{ from, port }`. */
export async function deniedConnections(host: Host) {
  return deniedConnectionsBy((command) => runOn(host, command));
}

/** Like `deniedConnections`, for the host on which `runOnHost` runs a command. */
export async function deniedConnectionsBy(runOnHost: (command: string[]) => Promise<{ stdout: string }>) {
  const { stdout } = await runOnHost(['nft', 'list', 'set', 'ip', 'firewall', 'denied']);
  return [...stdout.matchAll(/(\d+\.\d+\.\d+\.\d+) \. (\d+)/g)].map(([, from, port]) => ({ from: from!, port: port! }));
}

/**
 * Keeps the packets of `senders` from `receivers`. Returns a function that ends the cut. That resolves to another one,
 * which removes what is left of the cut, and returns the number of packets that it has discarded.
 */
export async function cutLinks({
  senders,
  receivers,
  how,
}: {
  senders: Host[];
  receivers: Host[];
  how: keyof typeof VERDICTS;
}) {
  const table = `ip cut_${crypto.randomUUID().slice(0, 8)}`;
  const rule = `ip saddr ${addressesOf(senders)} ip protocol tcp ${VERDICTS[how]}`;
  const script = `table ${table} {\n counter hits {}\n chain input {\n type filter hook input priority -10;\n ${rule}\n }\n}`;
  const ends = receivers.map((host) => prepareNft(host, `flush chain ${table} input`));
  await Promise.all(receivers.map((host) => nft(host, script)));
  const remove = async (host: Host) => {
    // nft 1.0.6 crashes if one script lists and deletes a table.
    const { stdout } = await runOn(host, ['sh', '-c', `nft list table ${table} && nft delete table ${table}`]);
    return Number(capture(/packets (\d+)/, stdout));
  };
  return async () => {
    await Promise.all(ends.map((end) => end()));
    return async () => (await Promise.all(receivers.map(remove))).reduce((sum, count) => sum + count, 0);
  };
}

/**
 * Makes the link of `host` slow, with a queue in which packets wait for up to 400 ms. This needs no netem, which
 * small kernels lack. Returns a function that ends the delay, and returns how often a packet had to wait.
 */
export async function delayLink(host: Host) {
  const queue = ['tbf', 'rate', '4mbit', 'burst', '16kb', 'latency', '400ms'];
  await runOn(host, ['tc', 'qdisc', 'add', 'dev', 'eth0', 'root', ...queue]);
  return async () => {
    const { stdout } = await runOn(host, ['sh', '-c', 'tc -s qdisc show dev eth0 && tc qdisc del dev eth0 root']);
    return Number(capture(/overlimits (\d+)/, stdout));
  };
}
