// Runs Windows programs with the Wine of Debian 13, in a chroot. Debian 12 has Wine 8, on which Node 24 does not start.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, run } from './process.ts';

/** The arguments of mmdebstrap that give a root file system with Wine. */
export const wineRootOptions = ['--variant=essential', '--include=wine,wine64', 'trixie'];

/** Arguments: the root file system, the directory to mount, the working directory below that, and the command. */
const IN_CHROOT = `
  root=$1 shared=$2 cwd=$3 && shift 3 &&
  mount --rbind /proc "$root/proc" && mount --rbind /dev "$root/dev" && mount --bind "$shared" "$root/mnt" &&
  exec chroot "$root" env -u TMPDIR -C "/mnt/$cwd" "$@" >"$shared/wine.log" 2>&1`;
const ENVIRONMENT = {
  WINEPREFIX: '/mnt/wine',
  WINEDEBUG: '-all',
  // No prompts for Mono and Gecko, and no debugger that waits after a crash.
  WINEDLLOVERRIDES: 'mscoree,mshtml=;winedbg.exe=d',
  XDG_RUNTIME_DIR: '/tmp',
  LC_ALL: 'C.UTF-8',
  NODE_OPTIONS: '',
};

/**
 * Calls `use` with a function that runs a Windows program in a subdirectory of `directory`, and resolves to its output.
 * Programs see `directory` as `Z:/mnt`, and `rootDirectory` as `Z:/`.
 */
export async function withWine(
  { rootDirectory, directory }: { rootDirectory: string; directory: string },
  use: (wine: (cwd: string, ...command: string[]) => Promise<string>) => Promise<void>,
) {
  async function inChroot(cwd: string, ...command: string[]) {
    const args = ['--mount', 'sh', '-c', IN_CHROOT, 'sh', rootDirectory, directory, cwd, ...command];
    const { code, stderr } = await run('unshare', args, { env: ENVIRONMENT, timeoutMs: 600_000, anyExit: true });
    // The output goes to a file, because Node for Windows cannot open a pipe of Linux.
    const log = join(directory, 'wine.log');
    const output = existsSync(log) ? readFileSync(log, 'utf8') : '';
    expect(code === 0, `${command.join(' ')}: exit ${code}\n${stderr}${output.slice(-8_000)}`);
    return output;
  }
  try {
    await use((cwd, ...command) => inChroot(cwd, 'wine', ...command));
  } finally {
    // Wine writes to its prefix until its server has exited.
    await inChroot('.', 'sh', '-c', 'wineserver --kill; wineserver --wait; true');
  }
}
