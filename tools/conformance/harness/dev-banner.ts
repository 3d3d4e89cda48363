import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { milena, root } from './cluster.ts';
import { capture, expect, until } from './process.ts';

/**
 * Runs `milena dev`, and calls `use` with the commands that its banner suggests under `heading`, and with the banner.
 */
export async function withDevBanner(
  heading: string,
  options: string[],
  use: (commands: string[], banner: string) => Promise<void>,
) {
  const args = [milena, 'dev', '--any-port', ...options];
  const dev = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(dev, 'exit');
  let banner = '';
  dev.stdout.on('data', (text) => (banner += text));
  try {
    await until('the banner', 90_000, () => banner.includes(heading) || dev.exitCode !== null);
    expect(dev.exitCode === null, `milena dev ended with code ${dev.exitCode}`);
    await use(capture(new RegExp(`${heading}:\\n(.*?)\\n\\n`, 's'), banner).split('\n'), banner);
  } finally {
    dev.kill('SIGTERM');
    await exited;
  }
}
