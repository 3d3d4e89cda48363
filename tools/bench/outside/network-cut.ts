// Partitions a process from the network without resetting its connections, by dropping all loopback packets to and from
// its ports. Works only in the benchmark's own network namespace, because the rules would otherwise outlive a killed
// benchmark and affect later users of those ports. Needs root, iptables and iproute2.
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

const loopbackUp = 'ip link set lo up';
const marker = 'BENCH_HAS_OWN_NETWORK';

/** Whether this process has its own network namespace, in which it may drop packets. */
export const canCut = () => process.env[marker] !== undefined;

/**
 * Re-executes this process in its own network namespace if the machine permits it; otherwise returns. The namespace and
 * its rules disappear when its last process exits.
 */
export function enterOwnNetwork() {
  if (canCut()) return;
  const probe = spawnSync('unshare', ['--net', 'sh', '-c', `${loopbackUp} && iptables -L -n`], { stdio: 'ignore' });
  if (probe.status !== 0) return;
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const command = ['unshare', '--net', 'sh', '-c', `${loopbackUp} && exec "$@"`, 'sh', ...again];
  if (process.execve === undefined) throw new Error('process.execve is not available on this platform');
  process.execve('/usr/bin/env', ['env', ...command], { ...process.env, [marker]: 'yes' });
}

/** Ports that a process listens at or is connected from (IPv4). */
export function portsOf(pid: number) {
  const sockets = new Set<string | undefined>();
  for (const descriptor of readdirSync(`/proc/${pid}/fd`)) {
    const target = readlinkSync(`/proc/${pid}/fd/${descriptor}`);
    if (target.startsWith('socket:[')) sockets.add(target.slice(8, -1));
  }
  const lines = readFileSync(`/proc/${pid}/net/tcp`, 'utf8').trim().split('\n').slice(1);
  const owned = lines.map((line) => line.trim().split(/\s+/)).filter((fields) => sockets.has(fields[9]));
  return [...new Set(owned.map((fields) => parseInt(fields[1]!.split(':')[1]!, 16)))];
}

/** Drops everything to and from the ports until the function returned is called. */
export function cutOff(ports: number[]) {
  const rules = ports.flatMap((port) =>
    ['dport', 'sport'].map((side) => `INPUT -i lo -p tcp --${side} ${port} -j DROP`),
  );
  const apply = (action: string) => {
    const input = `*filter\n${rules.map((rule) => `${action} ${rule}\n`).join('')}COMMIT\n`;
    execFileSync('iptables-restore', ['--noflush'], { input });
  };
  apply('-A');
  return () => apply('-D');
}
