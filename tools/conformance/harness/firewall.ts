// A firewall between the nodes of a cluster. It exists only in a network namespace of its own, which disappears with its
// last process. Needs root, iptables and iproute2.
import { readlinkSync } from 'node:fs';
import type { Cluster } from './cluster.ts';
import { run } from './process.ts';

/** A node runs with this group id plus its node id, by which iptables recognizes the connections that it opens. */
const FIRST_GROUP_ID = 20_000;
const NEW_NETWORK = ['--net', '--mount', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];
const REJECT = ['-j', 'REJECT', '--reject-with', 'tcp-reset'];
const OUTER_NETWORK = 'FIREWALL_OUTER_NETWORK';

const currentNetwork = () => readlinkSync('/proc/self/ns/net');

/** Throws if this machine cannot run a firewall in a namespace. */
export async function checkFirewall() {
  const rule = ['-p', 'tcp', '-m', 'owner', '--gid-owner', '0', '-m', 'connmark', '--mark', '1', ...REJECT];
  await run('unshare', [...NEW_NETWORK, 'iptables', '-A', 'OUTPUT', ...rule]);
}

/** Returns the command and the environment variables with which `command` runs in new network and mount namespaces. */
export function inOwnNetwork(command: string[]) {
  return { command: ['unshare', ...NEW_NETWORK, ...command], env: { [OUTER_NETWORK]: currentNetwork() } };
}

/** Throws unless this process was started with `inOwnNetwork`, so that a case never changes the machine's network. */
function expectOwnNetwork() {
  if ([undefined, currentNetwork()].includes(process.env[OUTER_NETWORK]))
    throw new Error('the case needs a network namespace of its own');
}

/** Restarts the cluster behind a firewall that allows everything. Only for a case that needs `firewall`. */
export async function installFirewall(cluster: Cluster) {
  expectOwnNetwork();
  const iptables = (...args: string[]) => run('iptables', args);
  await iptables('-N', 'RULES');
  // The resets that REJECT sends belong to the rejected connection.
  await iptables('-A', 'OUTPUT', '-p', 'tcp', '--tcp-flags', 'RST', 'RST', '-j', 'ACCEPT');
  for (const node of cluster.ready.processes) {
    const group = `${FIRST_GROUP_ID + node.id}`;
    node.argv = ['setpriv', '--regid', group, '--clear-groups', ...node.argv];
    const opened = ['-p', 'tcp', '--syn', '-m', 'owner', '--gid-owner', group];
    await iptables('-A', 'OUTPUT', ...opened, '-j', 'CONNMARK', '--set-mark', `${node.id}`);
  }
  await iptables('-A', 'OUTPUT', '-j', 'RULES');
  await cluster.restartAll('SIGTERM');
  return {
    /** Responds to every packet of the connections from the nodes `fromIds` to the `addresses` with a TCP reset. */
    async reject(fromIds: number[], addresses: string[]) {
      const ports = ['-m', 'multiport', '--ports', addresses.map((address) => address.split(':')[1]).join(',')];
      for (const id of fromIds)
        await iptables('-A', 'RULES', '-p', 'tcp', '-m', 'connmark', '--mark', `${id}`, ...ports, ...REJECT);
    },
    allowAll: () => iptables('-F', 'RULES'),
  };
}
