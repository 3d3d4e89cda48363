import { globSync } from 'node:fs';
import { join } from 'node:path';
import { localStartOffset } from '../harness/bit-rot/segment-bytes.ts';
import { root } from '../harness/cluster.ts';
import { withDevBanner } from '../harness/dev-banner.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  'the commands in the banner of `milena dev --tiered` move records into the store and read them back';
export const needs = [];
export const tier = 'affected';
export const isQuiet = true;
export const timeoutMs = 120_000;

const heading = 'Try tiered storage';

export async function run() {
  const data = temporaryDirectory('milena-conformance');
  await withDevBanner(heading, ['--tiered', '--data', data], async (commands) => {
    for (const command of commands.slice(0, -1)) await runCommand('sh', ['-c', command], { cwd: root });
    await until('local retention', 20_000, () => localStartOffset(join(data, 'broker-1', 'archive-0')) === 1_000);
    expect(globSync(join(data, 'remote', 'topics', '*', '0', '*.log')).length > 0, 'the store has no segment');
    await readBack(commands);
  });
  // A data directory with a store implies --tiered.
  await withDevBanner(heading, ['--data', data], readBack);
}

async function readBack(commands: string[]) {
  const last = commands.at(-1) ?? '';
  const { stdout } = await runCommand('sh', ['-c', last], { cwd: root });
  const expected = Array.from({ length: 1_000 }, (_, index) => `${index + 1}\n`).join('');
  expect(stdout === expected, `${last} printed: ${stdout.slice(0, 200)}`);
}
