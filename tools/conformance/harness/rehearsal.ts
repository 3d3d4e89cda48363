// Runs the commands of the production deployment page on one machine, without root. Each host is a loopback address
// and a directory `machines/ADDRESS`, into which install.sh installs with --prefix.
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SERVICES } from '../../build/services.ts';
import { root } from './cluster.ts';
import { codeBlocks } from './page-commands.ts';
import { expect, run } from './process.ts';
import { temporaryDirectory } from './temporary-directory.ts';

export const PRODUCTION_PAGE = 'operate/production-deployment.md';

/** Stand-ins for SSH and systemd. `start_service SERVICE` and `stop_service SIGNAL SERVICE` are for use with `ssh`. */
const HOST_COMMANDS = `
  trap 'kill -9 $(cat "$MACHINES"/*/*.pid) 2> /dev/null || true' EXIT
  MACHINES=$PWD/machines
  scp() { local to=\${*: -1}; to=$MACHINES/\${to#root@}; mkdir -p "\${to%:}"; cp -r "\${@:2:$#-2}" "\${to%:}"; }
  ssh() { (cd "$MACHINES/\${1#root@}"; shift; eval "$*"); }
  sh() { command sh "$1" --prefix "$PWD" "\${@:2}"; for each in etc/milena/*; do start_service "\${each##*/}"; done; }
  systemctl() { [ "$1 $2" = "kill --signal=KILL" ]; stop_service KILL "\${3#milena-}"; }
  service_command() { echo "opt/milena/$1/bin/milena-$1"; }
  start_service() {
    [ ! -e "$1.pid" ] || return 0
    $(service_command "$1") --config "etc/milena/$1/server.properties" >> "$1.log" 2>&1 &
    echo $! > "$1.pid"
  }
  stop_service() {
    local pid=$(cat "$2.pid")
    kill "-$1" "$pid"
    while grep -qs '^State:.[^Z]' "/proc/$pid/status"; do sleep 0.1; done
    rm "$2.pid"
  }
  retry() { local end=$((SECONDS + 90)); until "$@"; do [ $SECONDS -lt $end ]; sleep 1; done; }
`;

/** Writes archives whose launchers run the bundles of this checkout, because building the real ones takes a minute. */
async function writeArchives(cwd: string) {
  for (const service of ['cli', ...SERVICES]) {
    const [app, command] = service === 'cli' ? ['milena', 'milena'] : [service, `milena-${service}`];
    const name = `milena-${service}-0.0.0-linux-${process.arch}`;
    const launcher = `#!/bin/sh\nexec "${process.execPath}" "${join(root, 'dist', 'apps', app, 'main.js')}" "$@"\n`;
    mkdirSync(join(cwd, name, 'bin'), { recursive: true });
    writeFileSync(join(cwd, name, 'bin', command), launcher, { mode: 0o755 });
    await run('tar', ['-czf', `${name}.tar.gz`, name], { cwd });
    rmSync(join(cwd, name), { recursive: true });
  }
}

/** The `sh` blocks of the page. The check of the health is repeated until the services have started. */
export const productionCommands = () =>
  codeBlocks(PRODUCTION_PAGE, 'sh').map((block) => block.replace(/^milena cluster health$/, 'retry $&'));

/**
 * Runs a bash script in a new directory that has the archives and `cluster.yaml`, and fails unless it succeeds. The
 * services end with the script.
 */
export async function rehearse({
  clusterFile,
  script,
  timeoutMs,
}: {
  clusterFile: string;
  script: string;
  timeoutMs: number;
}): Promise<{ cwd: string; output: string }> {
  const cwd = temporaryDirectory('milena-rehearsal');
  await writeArchives(cwd);
  writeFileSync(join(cwd, 'cluster.yaml'), clusterFile);
  const options = { cwd, timeoutMs, anyExit: true };
  const { code, signal, stdout, stderr } = await run(
    'bash',
    ['-euo', 'pipefail', '-c', HOST_COMMANDS + script],
    options,
  );
  const logs = globSync('machines/*/*.log', { cwd }).map(
    (log) => `${log}:\n${readFileSync(join(cwd, log), 'utf8').slice(-1000)}`,
  );
  expect(code === 0, [`exit ${code ?? signal}`, stdout.slice(-3000), stderr.slice(-2000), ...logs].join('\n'));
  return { cwd, output: stdout };
}
