// Turns the hosts of network.mjs into machines on which root can install software. Each has a host name and its own
// /etc, /opt, /root, /run, /var/lib and /var/log, which are directories of the case. Stand-ins replace SSH and systemd.
import { spawn } from 'node:child_process';
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, run, until } from '../process.mjs';
import { onHost } from './network.mjs';

const LOG_TAIL_CHARACTERS = 1_500;

/** Runs in the directory of a machine. The sleeping process holds the namespaces until the runner ends the case. */
const BOOT = `
  hostname "$1"
  mkdir etc etc-work opt root run run/shared lib log
  mkdir -p run/systemd/system
  cp /etc/hosts etc/hosts
  mount -t overlay overlay -o "lowerdir=/etc,upperdir=$PWD/etc,workdir=$PWD/etc-work" /etc
  mount --bind ../shared run/shared
  mount --bind opt /opt
  mount --bind lib /var/lib
  mount --bind log /var/log
  mount --rbind run /run
  mount --bind root /root
  echo $$ > pid
  exec sleep infinity`;

/** The programs on the operator's PATH. As with SSH, a command gets none of the caller's variables but the runner's. */
const operatorPrograms = (directory) => ({
  ssh: `
    pid=$(cat "${directory}/\${1#root@}/pid") || exit 255
    shift
    exec nsenter --target "$pid" --net --mount --uts env -i --chdir=/root HOME=/root \\
      PATH=/run/shared/bin:/usr/sbin:/usr/bin:/sbin:/bin "CONFORMANCE_CASE=$CONFORMANCE_CASE" sh -c "$*"`,
  // Hard links, because the archives are large.
  scp: `
    [ "$1" = -r ]
    to=\${*: -1}
    to=\${to#root@}
    cp -rlf "\${@:2:$#-2}" "${directory}/\${to%:}/root/"`,
});

/** Throws if this machine cannot create hosts and machines. That needs root. */
export async function checkMachines() {
  const script =
    'ip link add lan type bridge; nft list ruleset; systemd-sysusers --version; systemd-tmpfiles --version';
  await run('unshare', ['--net', '--mount', '--uts', 'sh', '-ec', script]);
}

function writePrograms(directory, scripts) {
  mkdirSync(directory, { recursive: true });
  for (const [name, script] of Object.entries(scripts)) writeFileSync(join(directory, name), script, { mode: 0o755 });
}

async function boot(host, directory) {
  const cwd = join(directory, host.name);
  mkdirSync(cwd);
  const [shortName] = host.name.split('.');
  const [program, ...args] = onHost(host, 'unshare', '--mount', '--uts', 'sh', '-ec', BOOT, 'sh', shortName);
  const child = spawn(program, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  child.unref();
  await until(`${host.name} to boot`, 60_000, () => {
    expect(child.exitCode === null, `failed to create the namespaces of ${host.name}`);
    return existsSync(join(cwd, 'pid'));
  });
}

/**
 * Boots a machine on each host.
 * @param {import('./network.mjs').Host[]} hosts
 * @param {string} directory An empty directory for the files of all machines.
 */
export async function createMachines(hosts, directory) {
  const bin = join(directory, 'bin');
  const programs = Object.entries(operatorPrograms(directory));
  writePrograms(bin, Object.fromEntries(programs.map(([name, script]) => [name, `#!/bin/bash -e${script}\n`])));
  const systemctl = readFileSync(join(import.meta.dirname, 'systemctl.sh'), 'utf8');
  writePrograms(join(directory, 'shared', 'bin'), { systemctl, sudo: '#!/bin/sh\nexec "$@"\n' });
  const events = join(directory, 'shared', 'events');
  writeFileSync(events, '');
  for (const host of hosts) await boot(host, directory);
  return {
    /** The directory that has the operator's `ssh` and `scp`. */
    bin,
    /** The starts and stops of all services in their order, such as `stop broker-1 milena-broker`. */
    events: () => readFileSync(events, 'utf8').split('\n').slice(0, -1),
    /** The end of the output of every service. */
    recentLogs: () =>
      globSync('*/log/*.journal', { cwd: directory })
        .map((file) => `${file}:\n${readFileSync(join(directory, file), 'utf8').slice(-LOG_TAIL_CHARACTERS)}`)
        .join('\n'),
  };
}
