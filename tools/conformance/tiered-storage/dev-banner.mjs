import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { localStartOffset } from '../harness/bit-rot/segment-bytes.mjs';
import { milena, root } from '../harness/cluster.mjs';
import { capture, expect, run as runCommand, until } from '../harness/process.mjs';

export const title =
  'the commands in the banner of `milena dev --tiered` move records into the store and read them back';
export const needs = [];
export const tier = 'rotation';
export const isQuiet = true;
export const timeoutMs = 120_000;
export const covers = ['apps/milena/src/dev/'];

export async function run() {
  const data = mkdtempSync(join(tmpdir(), 'milena-conformance-'));
  try {
    await withDev(['--tiered', '--data', data], async (commands) => {
      for (const command of commands.slice(0, -1)) await runCommand('sh', ['-c', command], { cwd: root });
      await until('local retention', 20_000, () => localStartOffset(join(data, 'broker-1', 'archive-0')) === 1_000);
      expect(globSync(join(data, 'remote', 'topics', '*', '0', '*.log')).length > 0, 'the store has no segment');
      await readBack(commands);
    });
    // A data directory with a store implies --tiered.
    await withDev(['--data', data], readBack);
  } finally {
    rmSync(data, { recursive: true, force: true });
  }
}

/** @param {string[]} commands */
async function readBack(commands) {
  const last = commands.at(-1) ?? '';
  const { stdout } = await runCommand('sh', ['-c', last], { cwd: root });
  const expected = Array.from({ length: 1_000 }, (_, index) => `${index + 1}\n`).join('');
  expect(stdout === expected, `${last} printed: ${stdout.slice(0, 200)}`);
}

/**
 * Runs `milena dev`, and calls `use` with the commands that its banner suggests for tiered storage.
 * @param {string[]} options
 * @param {(commands: string[]) => Promise<void>} use
 */
async function withDev(options, use) {
  const args = [milena, 'dev', '--any-port', ...options];
  const dev = spawn(process.execPath, args, { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  const exited = once(dev, 'exit');
  let banner = '';
  dev.stdout.on('data', (text) => (banner += text));
  try {
    await until('the banner', 60_000, () => banner.includes('Try tiered storage'));
    await use(capture(/Try tiered storage:\n(.*?)\n\n/s, banner).split('\n'));
  } finally {
    dev.kill('SIGTERM');
    await exited;
  }
}
