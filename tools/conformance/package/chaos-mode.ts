import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { root } from '../harness/cluster.ts';
import { runTests, withPackage } from '../harness/package/install.ts';
import { codeBlocks } from '../harness/page-commands.ts';
import { expect, run as runCommand } from '../harness/process.ts';

export const title =
  "chaos mode finds the bugs of five services, passes their corrections, and prints the manual's report";
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 600_000;
export const covers = ['docs/get-started/chaos-mode.md'];

const PAGE = 'get-started/chaos-mode.md';

/** Writes the page's service, its test and its correction into the project. */
function writePageFiles(cwd: string) {
  const [service, test, corrected] = codeBlocks(PAGE, 'js');
  mkdirSync(join(cwd, 'corrected'));
  writeFileSync(join(cwd, 'ledger.mjs'), service!);
  writeFileSync(join(cwd, 'corrected', 'ledger.mjs'), corrected!);
  for (const directory of ['.', 'corrected']) writeFileSync(join(cwd, directory, 'ledger.test.mjs'), test!);
}

/** The page's seed must print the page's report, and only for the version with the bug. */
async function checkPageReport(cwd: string) {
  const [report] = codeBlocks(PAGE, 'text');
  const env = { MILENA_KAFKA_CHAOS_SEED: /SEED=(\d+)/.exec(report!)?.[1] };
  const runTest = (file: string) => runCommand(process.execPath, ['--test', file], { cwd, env, anyExit: true });
  const { code, stdout } = await runTest('ledger.test.mjs');
  const missing = report!.split('\n').filter((line) => !stdout.includes(line.trim()));
  expect(code === 1 && missing.length === 0, `the page's test exited with ${code}, and printed:\n${stdout}`);
  const corrected = await runTest('corrected/ledger.test.mjs');
  expect(
    corrected.code === 0 && !corrected.stdout.includes('chaos seed'),
    `the correction printed:\n${corrected.stdout}`,
  );
}

/** `useKafka` reads the result of a test from Jest's private state. */
async function checkJestReport(cwd: string) {
  const config = JSON.stringify({ rootDir: cwd, testMatch: ['**/*.jest.js'], transform: {} });
  const args = [join(root, 'node_modules', 'jest', 'bin', 'jest.js'), '--config', config];
  const { stdout, stderr } = await runCommand(process.execPath, args, { cwd, anyExit: true });
  const seeds = [...`${stdout}${stderr}`.matchAll(/with chaos seed (\d+)/g)].map(([, seed]) => seed);
  expect(seeds.join() === '2', `Jest printed:\n${stdout}${stderr}`);
}

export const run = (note: Note, { rounds = 12 }: CaseContext) =>
  withPackage(async ({ project: cwd }) => {
    writePageFiles(cwd);
    await checkPageReport(cwd);
    await checkJestReport(cwd);
    await runTests(
      process.execPath,
      'chaos-services',
      { cwd, env: { SEEDS: `${rounds}` }, timeoutMs: 20_000 * rounds + 200_000 },
      note,
    );
    note(`each corrected service passed ${rounds} seeds`);
  });
